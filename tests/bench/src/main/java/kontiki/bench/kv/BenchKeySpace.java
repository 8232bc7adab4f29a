package kontiki.bench.kv;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The keys of a benchmark run: a prefix followed by a number, zero-padded to the key size. The next
 * key is either random from a fixed seed, or sequential across all clients, wrapping around at the
 * end. Immutable except for the sequence counter.
 */
final class BenchKeySpace {
  private static final long SEED = 0x4b4f4e54494b49L;

  private final byte[] prefix;
  private final int keyBytes;
  private final long size;
  private final boolean sequential;
  private final AtomicLong sequence = new AtomicLong();

  /**
   * @param keyBytes the size of each key, including the prefix
   * @param size the number of keys
   * @throws IllegalArgumentException if the numbers do not fit in the key size
   */
  BenchKeySpace(String prefix, int keyBytes, long size, boolean sequential) {
    this.prefix = prefix.getBytes(StandardCharsets.UTF_8);
    this.keyBytes = keyBytes;
    this.size = size;
    this.sequential = sequential;
    int minKeyBytes = this.prefix.length + Long.toString(size - 1).length();
    if (keyBytes < minKeyBytes) {
      throw new IllegalArgumentException(
          "a key of %d bytes cannot hold the prefix '%s' and numbers up to %d: use --key-size %d"
                  .formatted(keyBytes, prefix, size - 1, minKeyBytes)
              + " or more, or a shorter --prefix");
    }
  }

  /** Returns the same key space with sequential order, starting at the first key. */
  BenchKeySpace inOrder() {
    return new BenchKeySpace(this);
  }

  private BenchKeySpace(BenchKeySpace other) {
    this.prefix = other.prefix;
    this.keyBytes = other.keyBytes;
    this.size = other.size;
    this.sequential = true;
  }

  ByteString prefix() {
    return ByteString.copyFrom(prefix);
  }

  long size() {
    return size;
  }

  int keyBytes() {
    return keyBytes;
  }

  /** Returns a newly allocated key. The number after the last key gives the end of the range. */
  ByteString key(long number) {
    byte[] key = blank();
    write(key, number);
    return ByteString.copyFrom(key);
  }

  private byte[] blank() {
    byte[] key = Arrays.copyOf(prefix, keyBytes);
    Arrays.fill(key, prefix.length, keyBytes, (byte) '0');
    return key;
  }

  private void write(byte[] key, long number) {
    long rest = number;
    for (int i = keyBytes - 1; i >= prefix.length; i--) {
      key[i] = (byte) ('0' + rest % 10);
      rest /= 10;
    }
  }

  /** Returns a key generator for one client. */
  KeyGenerator keys(int client, int perRequest) {
    return new KeyGenerator(this, client, perRequest);
  }

  /**
   * Generates keys into buffers that are reused for each request. This is safe because a client has
   * only one request in flight. Not thread-safe.
   */
  static final class KeyGenerator {
    private final BenchKeySpace space;
    private final SplittableRandom random;
    private final byte[][] arrays;
    private final ByteString[] keys;

    private KeyGenerator(BenchKeySpace space, int client, int perRequest) {
      this.space = space;
      this.random = new SplittableRandom(SEED + client);
      this.arrays = new byte[perRequest][];
      this.keys = new ByteString[perRequest];
      for (int i = 0; i < perRequest; i++) {
        arrays[i] = space.blank();
        keys[i] = UnsafeByteOperations.unsafeWrap(arrays[i]);
      }
    }

    /** Selects the keys for the next request. They are consecutive and distinct. */
    void advance() {
      long first =
          space.sequential
              ? space.sequence.getAndAdd(keys.length) % space.size
              : random.nextLong(space.size);
      for (int i = 0; i < keys.length; i++) {
        space.write(arrays[i], (first + i) % space.size);
      }
    }

    /** Returns one of the selected keys. Its bytes change with the next selection. */
    ByteString key(int i) {
      return keys[i];
    }
  }
}
