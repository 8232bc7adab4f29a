package kontiki.node.kubelet.logexport;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import kontiki.node.kubelet.logs.LogPosition;
import kontiki.node.kubelet.logs.LogReader;
import org.junit.jupiter.api.Test;

class LineAssemblerTest {
  private static final LogOrigin ORIGIN = new LogOrigin("n", "p", "u", "c", 0, Map.of(), "", "", 0);
  private static final String TIME = "2026-03-04T06:06:07.5+01:00 ";

  /** Reads CRI lines, each as its own segment, from a position up to an index. */
  private static ExportPosition read(List<String> log, ExportPosition from, int to, LogChunk out) {
    LineAssembler assembler = new LineAssembler("id", ORIGIN, from, from.latest());
    for (int i = (int) from.earliest().segment(); i < to; i++) {
      byte[] line = (log.get(i) + "\n").getBytes(ISO_8859_1);
      assembler.add(new LogReader.Lines(new LogPosition(i, 0), line.length, false), line, out);
    }
    return assembler.position(new LogPosition(to, 0));
  }

  private static LogChunk readAll(List<String> log) {
    LogChunk chunk = new LogChunk();
    read(log, ExportPosition.START, log.size(), chunk);
    return chunk;
  }

  @Test
  void joinsEachStreamAndCountsMalformedLines() {
    LogChunk chunk =
        readAll(
            List.of(
                TIME + "stdout P caf\u00c3",
                TIME + "stderr F bad \u00ff",
                "",
                "yesterday stdout F x",
                TIME + "stdin F x",
                TIME + "stdout F \u00a9  au lait",
                TIME + "stdout F"));
    assertThat(chunk.lines)
        .extracting(ExportLine::stream, ExportLine::message)
        .containsExactly(
            tuple("stderr", "bad \ufffd"), tuple("stdout", "café  au lait"), tuple("stdout", ""));
    assertThat(chunk.lines.getFirst().time()).isEqualTo("2026-03-04T05:06:07.5Z");
    assertThat(chunk.malformedLines).isEqualTo(3);
  }

  @Test
  void partsOfALongLineEndBetweenCharactersAlsoAfterARestart() {
    for (String character : List.of("é", "€", "😀")) {
      String text = "a" + character.repeat(300_000);
      String bytes = new String(text.getBytes(UTF_8), ISO_8859_1);
      List<String> log = new ArrayList<>();
      for (int at = 0; at < bytes.length(); at += 16_384) {
        int end = Math.min(bytes.length(), at + 16_384);
        log.add(
            TIME + (end == bytes.length() ? "stdout F " : "stdout P ") + bytes.substring(at, end));
      }
      LogChunk restarted = new LogChunk();
      ExportPosition position = ExportPosition.START;
      for (int to = 1; to <= log.size(); to++) {
        position = read(log, position, to, restarted);
      }

      assertThat(restarted.lines).hasSizeGreaterThan(2).isEqualTo(readAll(log).lines);
      assertThat(String.join("", restarted.lines.stream().map(ExportLine::message).toList()))
          .isEqualTo(text);
    }
  }

  @Test
  void restartingAnywhereGivesTheSameLinesAndLosesNoText() {
    for (int seed = 0; seed < 30; seed++) {
      Random random = new Random(seed);
      List<String> log = new ArrayList<>();
      long textBytes = 0;
      for (int i = 0; i < 100; i++) {
        String tag = random.nextInt(2 + seed) == 0 ? " F " : " P ";
        String text = i + "x".repeat(random.nextInt(16_384));
        log.add(TIME + (random.nextBoolean() ? "stdout" : "stderr") + tag + text);
        textBytes += text.length();
      }
      log.addAll(List.of(TIME + "stdout F ", TIME + "stderr F "));

      LogChunk restarted = new LogChunk();
      ExportPosition position = ExportPosition.START;
      for (int to = 0; to < log.size(); ) {
        to = Math.min(log.size(), to + 1 + random.nextInt(20));
        position = read(log, position, to, restarted);
      }
      assertThat(restarted.lines).as("seed %d", seed).isEqualTo(readAll(log).lines);
      assertThat(restarted.bytes).as("seed %d", seed).isEqualTo(textBytes);
      assertThat(restarted.lines).extracting(ExportLine::id).doesNotHaveDuplicates();
      assertThat(restarted.lines)
          .allMatch(line -> line.message().length() < LineAssembler.MAX_LINE_SPAN_BYTES + 16_400);
    }
  }
}
