package kontiki.node.host;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import kontiki.base.process.CommandRunner;
import org.junit.jupiter.api.Test;

class YoungGenerationSizerTest {
  private static final Path OPTIONS =
      Path.of(System.getProperty("kontiki.root"), "node/executable/jvm");

  @Test
  void growsUnderLoadAndShrinksAfterwards() throws IOException {
    List<Long> edenMegabytes =
        run(
            "@" + OPTIONS.resolve("common.options"),
            "@" + OPTIONS.resolve("server.options"),
            "@" + OPTIONS.resolve("control-plane.options"),
            "-Xmx1g");

    assertThat(edenMegabytes).hasSize(2);
    assertThat(edenMegabytes.getFirst()).isGreaterThan(45);
    assertThat(edenMegabytes.getLast()).isLessThan(15);
  }

  @Test
  void leavesOtherCollectorsAndFixedSizesAlone() throws IOException {
    assertThat(run("-XX:+UseG1GC", "-Xms40m", "-Xmx1g")).isEmpty();
    assertThat(run("-XX:+UseSerialGC", "-Xms96m", "-Xmn48m", "-Xmx384m")).isEmpty();
  }

  private static List<Long> run(String... options) throws IOException {
    List<String> command = new ArrayList<>(List.of(options));
    command.addFirst(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-cp", System.getProperty("java.class.path"), Load.class.getName()));
    return CommandRunner.run(command.toArray(String[]::new)).lines().map(Long::valueOf).toList();
  }

  /** Allocates, then idles, and prints the size of eden after each full GC that the sizer wants. */
  static final class Load {
    private static final int LIVE_BYTES = 25 << 20;

    private Load() {}

    static void main() {
      byte[][] objects = {new byte[LIVE_BYTES], new byte[0]};
      YoungGenerationSizer.create()
          .ifPresent(sizer -> {
            for (int i = 0; i < 2_000; i++) {
              objects[1] = new byte[100_000];
            }
            for (int poll = 0; poll <= YoungGenerationSizer.IDLE_POLLS; poll++) {
              if (sizer.poll(objects[0].length)) {
                System.gc();
                ManagementFactory.getMemoryPoolMXBeans().stream()
                    .filter(pool -> pool.getName().equals("Eden Space"))
                    .forEach(pool -> IO.println(pool.getUsage().getCommitted() >> 20));
              }
            }
          });
    }
  }
}
