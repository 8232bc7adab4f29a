package kontiki.bench.kv;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.util.SplittableRandom;

/**
 * Provides benchmark values as slices at random offsets of a pool of random bytes with a fixed
 * seed. The values differ, so that no server gains an advantage from compression. Immutable; each
 * client has its own source.
 */
final class RandomValuePool {
  private static final long SEED = 0x56414c554553L;
  private static final int POOL_BYTES = 1 << 20;

  private final byte[] pool;
  private final int bytes;

  RandomValuePool(int bytes) {
    this.bytes = bytes;
    this.pool = new byte[POOL_BYTES + bytes];
    new SplittableRandom(SEED).nextBytes(pool);
  }

  int bytes() {
    return bytes;
  }

  Source source(int client) {
    return new Source(new SplittableRandom(SEED + 1 + client));
  }

  /** Generates the values of one client. Not thread-safe. */
  final class Source {
    private final SplittableRandom random;

    private Source(SplittableRandom random) {
      this.random = random;
    }

    ByteString next() {
      return UnsafeByteOperations.unsafeWrap(pool, random.nextInt(POOL_BYTES), bytes);
    }
  }
}
