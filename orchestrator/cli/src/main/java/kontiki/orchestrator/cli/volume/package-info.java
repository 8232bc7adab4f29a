/** Moves volumes between nodes, and shows what fills their disks. */
@NullMarked
package kontiki.orchestrator.cli.volume;

import org.jspecify.annotations.NullMarked;
