package kontiki.kvstore.mvcc.rocks;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/** Finds the damage in RocksDB's metadata files that RocksDB itself does not report as such. */
final class ManifestCheck {
  private static final int MANIFEST_BLOCK_BYTES = 32 << 10;
  private static final int RECORD_HEADER_BYTES = 7;
  private static final int MAX_RECORD_TYPE = 4;

  private ManifestCheck() {}

  /** CURRENT has no checksum, so RocksDB reports its damage as an ordinary I/O error. */
  static void verifyCurrent(Path directory) throws IOException, RocksDBException {
    Path current = directory.resolve("CURRENT");
    if (Files.isRegularFile(current)) {
      String name = Files.readString(current, StandardCharsets.ISO_8859_1).strip();
      if (!name.matches("MANIFEST-\\d+") || Files.notExists(directory.resolve(name))) {
        throw corruption(current + " does not name an existing MANIFEST file");
      }
      verifyRecordTypes(directory.resolve(name));
    }
  }

  /** RocksDB never returns from opening a MANIFEST in which a record has certain invalid types. */
  private static void verifyRecordTypes(Path manifest) throws IOException, RocksDBException {
    try (InputStream in = Files.newInputStream(manifest)) {
      for (byte[] block; (block = in.readNBytes(MANIFEST_BLOCK_BYTES)).length > 0; ) {
        // A header has a checksum of 4 bytes, a little-endian length of 2 bytes, and the type.
        for (int at = 0; at + RECORD_HEADER_BYTES <= block.length; ) {
          if ((block[at + 6] & 0xff) > MAX_RECORD_TYPE) {
            throw corruption(manifest + " has an invalid record");
          }
          at += RECORD_HEADER_BYTES + (block[at + 4] & 0xff) + ((block[at + 5] & 0xff) << 8);
        }
      }
    }
  }

  static RocksDBException corruption(String message) {
    return new RocksDBException(
        message, new Status(Status.Code.Corruption, Status.SubCode.None, message));
  }
}
