package kontiki.node.kubelet.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ContainerLogStreamerTest {
  private static final String TIME = "2026-01-01T00:00:00.000000000Z stdout ";

  /** Bytes that are invalid in any encoding, and a three-byte character split across two chunks. */
  private static final byte[] WRITTEN = {
    'a', (byte) 0xff, '\r', (byte) 0xe2, (byte) 0x82, (byte) 0xac, '\n'
  };

  @TempDir private Path directory;

  /** Writes a log as a runtime does, with long lines split at arbitrary points. */
  private static byte[] log() {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.writeBytes((TIME + "P ").getBytes(StandardCharsets.US_ASCII));
    out.write(WRITTEN, 0, 4);
    out.write('\n');
    out.writeBytes((TIME + "F ").getBytes(StandardCharsets.US_ASCII));
    out.write(WRITTEN, 4, 3);
    return out.toByteArray();
  }

  private byte[] read(long tail) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    var options = new ContainerLogStreamer.Options(false, false, tail, -1, null, "All");
    ContainerLogStreamer.write(directory.resolve("0.log"), options, () -> false, out);
    return out.toByteArray();
  }

  @Test
  void returnsExactBytesWrittenByContainer() throws IOException {
    Files.write(directory.resolve("0.log"), log());
    assertThat(read(-1)).isEqualTo(WRITTEN);
    assertThat(read(10)).isEqualTo(WRITTEN);
  }

  @Test
  void returnsExactBytesOfRotatedLog() throws IOException {
    Files.write(directory.resolve("0.log"), log());
    try (OutputStream old =
        new GZIPOutputStream(
            Files.newOutputStream(directory.resolve("0.log.20260101-000000.gz")))) {
      old.write(log());
    }
    ByteArrayOutputStream both = new ByteArrayOutputStream();
    both.writeBytes(WRITTEN);
    both.writeBytes(WRITTEN);
    assertThat(read(-1)).isEqualTo(both.toByteArray());
  }

  private static String lines(int from, int to, String prefix) {
    return IntStream.range(from, to).mapToObj(i -> prefix + i + "\n").collect(Collectors.joining());
  }

  @Test
  void tailSpansRotatedFiles() throws IOException {
    try (OutputStream old =
        new GZIPOutputStream(Files.newOutputStream(directory.resolve("0.log.1.gz")))) {
      old.write(lines(0, 1000, TIME + "F ").getBytes(StandardCharsets.US_ASCII));
    }
    Files.writeString(directory.resolve("0.log.2"), lines(1000, 2000, TIME + "F "));
    Files.writeString(directory.resolve("0.log"), lines(2000, 3000, TIME + "F "));
    for (int tail : List.of(0, 1, 999, 1000, 1001, 2000, 2500, 3000, 5000)) {
      assertThat(read(tail)).asString().isEqualTo(lines(Math.max(0, 3000 - tail), 3000, ""));
    }
  }

  @Test
  void streamsLongTailAndLongLine() throws IOException {
    Path log =
        Files.writeString(
            directory.resolve("0.log"), (TIME + "F " + "x".repeat(2 << 20) + "\n").repeat(4));
    ThreadMXBean threads = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);
    var options = new ContainerLogStreamer.Options(false, false, 1_000_000, -1, null, "All");
    assertThat(read(1)).hasSize((2 << 20) + 1);
    long before = threads.getCurrentThreadAllocatedBytes();
    ContainerLogStreamer.write(log, options, () -> false, OutputStream.nullOutputStream());
    assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(1 << 20);
  }

  @Test
  void optionsSelectLinesAndBytes() throws IOException {
    Path log =
        Files.writeString(
            directory.resolve("0.log"),
            """
            2026-01-01T00:00:01Z stdout F old
            broken
            2026-01-01T00:00:02Z stdout P a b
            2026-01-01T00:00:02Z stdout F c
            2026-01-01T00:00:03Z stderr F
            2026-01-01T00:00:04Z stdout F cut
            """);
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    var options =
        new ContainerLogStreamer.Options(
            false, true, -1, 52, Instant.parse("2026-01-01T00:00:02Z"), "All");
    ContainerLogStreamer.write(log, options, () -> false, out);
    assertThat(out).hasToString("2026-01-01T00:00:02Z a bc\n2026-01-01T00:00:03Z \n2026");
  }

  @Test
  void selectsOneStream() throws IOException {
    Path log =
        Files.writeString(
            directory.resolve("0.log"),
            TIME + "P a\n" + TIME.replace("out", "err") + "F b\n" + TIME + "F c\n");
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    for (String stream : List.of("Stdout", "Stderr")) {
      var options = new ContainerLogStreamer.Options(false, false, -1, -1, null, stream);
      ContainerLogStreamer.write(log, options, () -> false, out);
    }
    assertThat(out).hasToString("ac\nb\n");
  }

  @Test
  void followLosesNothingOnRotationOrPartialLine() throws IOException {
    Path log = Files.writeString(directory.resolve("0.log"), TIME + "F one\n" + TIME + "F t");
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ContainerLogStreamer.write(
        log,
        new ContainerLogStreamer.Options(true, false, -1, -1, null, "All"),
        () -> {
          try {
            Files.writeString(log, "wo\n", StandardOpenOption.APPEND);
            Files.move(log, directory.resolve("0.log.1"));
            Files.writeString(log, TIME + "F three\n");
            return false;
          } catch (IOException failure) {
            throw new UncheckedIOException(failure);
          }
        },
        out);
    assertThat(out).hasToString("one\ntwo\nthree\n");
  }

  @Test
  void oneNamespaceCannotExhaustLogRequests() {
    KubeletStreamingLimiter requests = new KubeletStreamingLimiter();
    IntStream.range(0, KubeletStreamingLimiter.MAX_PER_NAMESPACE)
        .forEach(_ -> requests.acquire("a"));
    assertThatThrownBy(() -> requests.acquire("a")).hasMessageContaining("too many concurrent");
    IntStream.range(KubeletStreamingLimiter.MAX_PER_NAMESPACE, KubeletStreamingLimiter.MAX_PER_NODE)
        .forEach(i -> requests.acquire("n" + i));
    IntStream.range(0, KubeletStreamingLimiter.RESERVED_PER_NAMESPACE)
        .forEach(_ -> requests.acquire("b"));
    assertThatThrownBy(() -> requests.acquire("b")).hasMessageContaining("too many concurrent");
    IntStream.range(0, KubeletStreamingLimiter.RESERVED_PER_NAMESPACE)
        .forEach(_ -> requests.release("b"));
    requests.release("a");
    requests.acquire("a");
  }

  @Test
  void tailIgnoresLinesWrittenDuringRequest() throws IOException {
    Files.writeString(directory.resolve("0.log.1"), lines(0, 2, TIME + "F "));
    Path current = Files.writeString(directory.resolve("0.log"), lines(2, 4, TIME + "F "));
    ByteArrayOutputStream out =
        new ByteArrayOutputStream() {
          @Override
          public void flush() throws IOException {
            if (size() < 100) {
              Files.writeString(current, TIME + "F late\n", StandardOpenOption.APPEND);
            }
          }
        };
    ContainerLogStreamer.write(
        current,
        new ContainerLogStreamer.Options(false, false, 3, -1, null, "All"),
        () -> true,
        out);
    assertThat(out.toByteArray()).asString().isEqualTo("1\n2\n3\n");
  }
}
