/** The pod garbage collector. */
@org.jspecify.annotations.NullMarked
package kontiki.orchestrator.controllers.podgc;
