/** Reads Compose files into the model that {@code docker compose config} prints. */
@NullMarked
package kontiki.orchestrator.compose.load;

import org.jspecify.annotations.NullMarked;
