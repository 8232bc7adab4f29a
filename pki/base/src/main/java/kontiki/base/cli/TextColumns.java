package kontiki.base.cli;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.function.IntUnaryOperator;

/**
 * Pads rows of text into columns. The widths only grow, so that later rows, as those of a watch,
 * stay aligned with the header. Not thread-safe.
 */
public final class TextColumns {
  private final int gap;
  private final IntUnaryOperator minWidth;
  private final IntPredicate isRightAligned;
  private int[] widths = new int[0];

  /** The functions take the number of a column, from 0. */
  public TextColumns(int gap, IntUnaryOperator minWidth, IntPredicate isRightAligned) {
    this.gap = gap;
    this.minWidth = minWidth;
    this.isRightAligned = isRightAligned;
  }

  /** Formats a whole table as kubeadm does. */
  public static List<String> align(List<List<String>> rows) {
    return new TextColumns(3, _ -> 0, _ -> false)
        .format(rows).stream().map(String::stripTrailing).toList();
  }

  /** Returns a line for each row. Nothing follows the last cell of a row. */
  public List<String> format(List<List<String>> rows) {
    widths =
        Arrays.copyOf(widths, rows.stream().mapToInt(List::size).reduce(widths.length, Math::max));
    for (List<String> row : rows) {
      for (int i = 0; i < row.size(); i++) {
        widths[i] = Math.max(Math.max(widths[i], minWidth.applyAsInt(i)), row.get(i).length());
      }
    }
    List<String> lines = new ArrayList<>();
    for (List<String> row : rows) {
      StringBuilder line = new StringBuilder();
      int spaces = 0;
      for (int i = 0; i < row.size(); i++) {
        int padding = widths[i] - row.get(i).length();
        int before = isRightAligned.test(i) ? padding : 0;
        line.repeat(' ', spaces + before).append(row.get(i));
        spaces = padding - before + gap;
      }
      lines.add(line.toString());
    }
    return lines;
  }
}
