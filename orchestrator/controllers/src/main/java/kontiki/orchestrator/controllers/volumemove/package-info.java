/** Moves the volumes of the default StorageClass between nodes. */
@NullMarked
package kontiki.orchestrator.controllers.volumemove;

import org.jspecify.annotations.NullMarked;
