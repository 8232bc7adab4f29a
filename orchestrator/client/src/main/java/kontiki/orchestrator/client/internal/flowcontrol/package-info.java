/** The event spam filter and the gate of a shared connection. Not public API. */
@NullMarked
package kontiki.orchestrator.client.internal.flowcontrol;

import org.jspecify.annotations.NullMarked;
