/** The garbage collector, which deletes objects whose owners are gone. */
@org.jspecify.annotations.NullMarked
package kontiki.orchestrator.controllers.garbage;
