package kontiki.orchestrator.cli.output;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Merges the tables of several clusters, and adds a CLUSTER column. Not thread-safe. */
public final class MultiClusterTablePrinter {
  /** Rows share a table only if both match: the columns of a kind can differ between clusters. */
  public record Header(String kind, List<String> columns) {}

  public record Row(String context, Header header, List<String> cells) {}

  private final PrintWriter out;
  private final boolean headers;
  private boolean hasPrinted;

  public MultiClusterTablePrinter(PrintWriter out, boolean headers) {
    this.out = out;
    this.headers = headers;
  }

  /** Prints a table for each distinct header. */
  public void print(List<Row> rows) {
    Map<Header, List<List<String>>> tables = new LinkedHashMap<>();
    for (Row row : rows) {
      tables
          .computeIfAbsent(row.header(), _ -> new ArrayList<>())
          .add(prepend(row.context(), row.cells()));
    }
    tables.forEach((header, lines) -> {
      if (headers) {
        lines.addFirst(prepend("CLUSTER", header.columns()));
      }
      out.print((headers && hasPrinted ? "\n" : "") + new TableFormatter().align(lines));
      hasPrinted = true;
    });
  }

  public boolean hasPrinted() {
    return hasPrinted;
  }

  private static List<String> prepend(String first, List<String> rest) {
    return Stream.concat(Stream.of(first), rest.stream()).toList();
  }
}
