/** The hub's controllers, which admit members and turn ManifestSets into Works. */
@NullMarked
package kontiki.orchestrator.federation.hub;

import org.jspecify.annotations.NullMarked;
