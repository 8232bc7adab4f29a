/** Copies files to and from containers, for {@code ctl cp} and {@code compose cp}. */
@NullMarked
package kontiki.orchestrator.cli.copy;

import org.jspecify.annotations.NullMarked;
