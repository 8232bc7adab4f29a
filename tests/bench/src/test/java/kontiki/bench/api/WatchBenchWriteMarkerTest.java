package kontiki.bench.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class WatchBenchWriteMarkerTest {
  private final List<String> found = new ArrayList<>();
  private final WatchBenchWriteMarker reader =
      new WatchBenchWriteMarker(
          (writer, number, sent) -> found.add(writer + " " + number + " " + sent));

  private static ByteBuffer bytes(String text) {
    return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
  }

  @Test
  void findsMarkersAcrossChunkBoundaries() {
    String stream =
        "{\"stamp\":\"%s\",\"text\":\"~12~x\"}\n%s"
            .formatted(
                WatchBenchWriteMarker.text(7, 41, 123_456_789L),
                WatchBenchWriteMarker.text(999, 999_999_999_999L, 5));
    for (int cut = 0; cut <= stream.length(); cut++) {
      found.clear();
      reader.read(bytes(stream.substring(0, cut)));
      reader.read(bytes(stream.substring(cut)));
      assertThat(found)
          .as("cut at %s", cut)
          .containsExactly("7 41 123456789", "999 999999999999 5");
    }
  }

  @Test
  void readsOnlyRemainingBytesOfChunk() {
    ByteBuffer piece =
        bytes(WatchBenchWriteMarker.text(1, 2, 3) + WatchBenchWriteMarker.text(4, 5, 6));
    piece.position(WatchBenchWriteMarker.text(1, 2, 3).length());
    reader.read(piece);
    assertThat(found).containsExactly("4 5 6");
  }
}
