/** The RocksDB storage engine. No other package depends on RocksDB. */
@NullMarked
package kontiki.kvstore.mvcc.rocks;

import org.jspecify.annotations.NullMarked;
