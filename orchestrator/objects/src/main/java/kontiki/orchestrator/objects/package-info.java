/**
 * What API objects mean, where several components must agree: selectors, tolerations, and the
 * annotations through which Kontiki's components talk to each other.
 */
@NullMarked
package kontiki.orchestrator.objects;

import org.jspecify.annotations.NullMarked;
