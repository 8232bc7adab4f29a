/** Saving, inspecting and hashing snapshots, and offline access to a data directory. */
@NullMarked
package kontiki.kvstore.cli.snapshot;

import org.jspecify.annotations.NullMarked;
