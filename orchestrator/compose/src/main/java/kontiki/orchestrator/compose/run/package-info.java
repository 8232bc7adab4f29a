/** Builds images, applies and removes a project's objects, and reports their status. */
@NullMarked
package kontiki.orchestrator.compose.run;

import org.jspecify.annotations.NullMarked;
