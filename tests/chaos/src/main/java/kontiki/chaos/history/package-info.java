/** The history of a run: client, fault and watch events in order, and their file format. */
@org.jspecify.annotations.NullMarked
package kontiki.chaos.history;
