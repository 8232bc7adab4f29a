package kontiki.node.kubelet.logexport;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import kontiki.base.files.DurableFiles;
import kontiki.node.kubelet.logs.LogPosition;

/**
 * The delivered position of each log, in a file that is replaced atomically. After the header, each
 * line is {@code POD_UID/CONTAINER/RESTART_COUNT}, the segment and offset of stdout, those of
 * stderr, and {@code open} or {@code finished}.
 */
record PositionFile(Path file) {
  private static final String HEADER = "kontiki-log-export 1";
  private static final Pattern LINE =
      Pattern.compile("(\\S+)" + " ([0-9]{1,18})".repeat(4) + " (open|finished)");

  /**
   * @param finished whether it loses nothing when the log is removed
   */
  record Entry(ExportPosition position, boolean finished) {
    static final Entry NEW = new Entry(ExportPosition.START, false);
  }

  /**
   * Returns the entries by log ID; none if there is no file.
   *
   * @throws IOException also if the file is damaged or has another version
   */
  Map<String, Entry> read() throws IOException {
    List<String> lines;
    try {
      lines = Files.readAllLines(file);
    } catch (NoSuchFileException firstExport) {
      return Map.of();
    }
    if (lines.isEmpty() || !lines.getFirst().equals(HEADER)) {
      throw new IOException("the first line is not '" + HEADER + "'");
    }
    Map<String, Entry> entries = new HashMap<>();
    for (int i = 1; i < lines.size(); i++) {
      Matcher line = LINE.matcher(lines.get(i));
      if (!line.matches()) {
        throw new IOException("line " + (i + 1) + " is malformed");
      }
      ExportPosition position = new ExportPosition(position(line, 2), position(line, 4));
      entries.put(line.group(1), new Entry(position, line.group(6).equals("finished")));
    }
    return entries;
  }

  private static LogPosition position(Matcher line, int group) {
    return new LogPosition(
        Long.parseLong(line.group(group)), Long.parseLong(line.group(group + 1)));
  }

  void write(Map<String, Entry> entries) throws IOException {
    StringBuilder text = new StringBuilder(HEADER).append('\n');
    entries.forEach((id, entry) -> {
      text.append(id);
      for (LogPosition at : List.of(entry.position().stdout(), entry.position().stderr())) {
        text.append(' ').append(at.segment()).append(' ').append(at.offset());
      }
      text.append(entry.finished() ? " finished\n" : " open\n");
    });
    DurableFiles.write(file, text.toString().getBytes(UTF_8), DurableFiles.OWNER_ONLY);
  }
}
