package kontiki.kvstore.cli.output;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import kontiki.kvstore.api.pb.MemberListResponse;

/** Prints {@code -w table} output, only for tabular responses such as members and endpoints. */
final class EtcdctlTablePrinter extends ResponsePrinter {
  /** Cells that contain spaces wrap at this width, as in etcdctl. */
  private static final int WRAP_WIDTH = 30;

  EtcdctlTablePrinter(KvOutputWriter out) {
    super(out);
  }

  @Override
  public void members(MemberListResponse response) {
    table(KvOutputRows.MEMBERS, KvOutputRows.members(response));
  }

  @Override
  void table(List<String> header, List<List<String>> rows) {
    var wrapped =
        rows.stream().map(row -> row.stream().map(EtcdctlTablePrinter::wrap).toList()).toList();
    int[] widths = header.stream().mapToInt(String::length).toArray();
    for (var row : wrapped) {
      for (int i = 0; i < widths.length; i++) {
        for (String line : row.get(i)) {
          widths[i] = Math.max(widths[i], line.codePointCount(0, line.length()));
        }
      }
    }
    String rule =
        Arrays.stream(widths)
            .mapToObj(width -> "-".repeat(width + 2))
            .collect(Collectors.joining("+", "+", "+"));
    out.line(rule);
    out.line(line(i -> centered(header.get(i), widths[i]), widths.length));
    out.line(rule);
    for (var row : wrapped) {
      int height = row.stream().mapToInt(List::size).max().orElse(1);
      for (int n = 0; n < height; n++) {
        int lineNumber = n;
        out.line(line(i -> alignRight(cell(row.get(i), lineNumber), widths[i]), widths.length));
      }
    }
    out.line(rule);
  }

  private static String line(IntFunction<String> cell, int columns) {
    return IntStream.range(0, columns)
        .mapToObj(i -> " " + cell.apply(i) + " ")
        .collect(Collectors.joining("|", "|", "|"));
  }

  private static String cell(List<String> lines, int number) {
    return number < lines.size() ? lines.get(number) : "";
  }

  private static String alignRight(String text, int width) {
    return " ".repeat(width - text.codePointCount(0, text.length())) + text;
  }

  private static String centered(String text, int width) {
    int gap = width - text.length();
    return " ".repeat(gap / 2) + text + " ".repeat(gap - gap / 2);
  }

  private static List<String> wrap(String text) {
    if (text.length() <= WRAP_WIDTH) {
      return List.of(text);
    }
    var lines = new ArrayList<String>();
    var line = new StringBuilder();
    for (String word : text.split(" ", -1)) {
      if (!line.isEmpty() && line.length() + 1 + word.length() > WRAP_WIDTH) {
        lines.add(line.toString());
        line.setLength(0);
      }
      line.append(line.isEmpty() ? "" : " ").append(word);
    }
    lines.add(line.toString());
    return lines;
  }
}
