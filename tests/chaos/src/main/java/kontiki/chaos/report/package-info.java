/** Generates the HTML report of a run from its recorded files. */
@org.jspecify.annotations.NullMarked
package kontiki.chaos.report;
