package kontiki.chaos;

import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.kvstore.server.EtcdCommand;
import picocli.CommandLine;

/** Runs a member of Kontiki's store without the rest of the executable. */
public final class StoreMemberMain {
  private StoreMemberMain() {}

  public static void main(String[] arguments) {
    System.exit(new CommandLine(new EtcdCommand()).execute(arguments));
  }

  /**
   * Returns the command that starts a member; append etcd's flags to it.
   *
   * @param temporary where a killed member leaves RocksDB's native library
   * @param first directories whose classes override the store's own
   */
  public static List<String> command(Path temporary, Path... first) {
    String own =
        System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
    return List.of(
        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        "-Xmx256m",
        "-Djava.io.tmpdir=" + temporary,
        "-XX:+UseSerialGC",
        "-XX:TieredStopAtLevel=1",
        "-Djdk.virtualThreadScheduler.parallelism=32",
        "-XX:MaxDirectMemorySize=64m",
        "--enable-native-access=ALL-UNNAMED",
        "--sun-misc-unsafe-memory-access=allow",
        "-cp",
        Stream.concat(Stream.of(first).map(Path::toString), Stream.of(own))
            .collect(Collectors.joining(File.pathSeparator)),
        StoreMemberMain.class.getName());
  }
}
