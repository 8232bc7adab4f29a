/** The API session, discovery, manifests, and waiting for objects. */
@NullMarked
package kontiki.orchestrator.cli.client;

import org.jspecify.annotations.NullMarked;
