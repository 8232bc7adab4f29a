/** What the etcd and API server benchmarks share. Not public API. */
@NullMarked
package kontiki.bench;

import org.jspecify.annotations.NullMarked;
