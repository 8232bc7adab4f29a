/** Code shared by the controllers that create pods. */
@org.jspecify.annotations.NullMarked
package kontiki.orchestrator.controllers.pod;
