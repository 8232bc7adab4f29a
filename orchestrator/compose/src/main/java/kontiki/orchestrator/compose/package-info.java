/** The {@code kontiki compose} commands, which load a project, translate it and run it. */
@NullMarked
package kontiki.orchestrator.compose;

import org.jspecify.annotations.NullMarked;
