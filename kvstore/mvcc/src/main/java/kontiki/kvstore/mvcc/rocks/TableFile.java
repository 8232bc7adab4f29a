package kontiki.kvstore.mvcc.rocks;

import java.nio.file.Path;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Options;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;

/** Verifies a RocksDB SST file without opening an engine. */
public final class TableFile {
  private static final String SUFFIX = ".sst";

  private TableFile() {}

  /**
   * Verifies all checksums of an SST file. Other files are ignored.
   *
   * @throws EngineException if a block does not match its checksum
   */
  public static void verify(Path file) {
    if (!file.toString().endsWith(SUFFIX)) {
      return;
    }
    // verifyChecksum skips the partitions of a filter. With a filter policy, open reads them.
    try (BloomFilter filter = new BloomFilter();
        Options options =
            new Options()
                .setTableFormatConfig(new BlockBasedTableConfig().setFilterPolicy(filter));
        SstFileReader reader = new SstFileReader(options)) {
      reader.open(file.toString());
      reader.verifyChecksum();
    } catch (RocksDBException e) {
      throw new EngineException("cannot read " + file, e);
    }
  }
}
