/** Translates a project into API objects. It reads the project's files, but never the cluster. */
@NullMarked
package kontiki.orchestrator.compose.translate;

import org.jspecify.annotations.NullMarked;
