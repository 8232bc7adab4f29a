package kontiki.kvstore.server.raft.storage;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import kontiki.base.files.DurableFiles;

/**
 * Locates a member's database directories. The first is {@code db}, and each snapshot fetched from
 * another member gets its own: {@code db.1}, {@code db.2} and so on. The highest number is current.
 * A directory is complete when it gets its number and is never moved or reused, so readers of an
 * older state never touch a newer one.
 */
public final class MemberDbDirectories {
  private static final String FIRST = "db";
  private static final Pattern NUMBERED = Pattern.compile("db\\.([1-9]\\d{0,8})");

  /** Where older releases kept a fetched snapshot before it replaced {@code db}. */
  private static final String LEGACY_FETCHED = "db.new";

  private MemberDbDirectories() {}

  /** Returns whether the member directory contains any state. */
  public static boolean exist(Path member) {
    return Files.isDirectory(member)
        && (Files.isDirectory(member.resolve(LEGACY_FETCHED)) || !all(member).isEmpty());
  }

  /** Returns the current state directory, or the path of the first one if there is none yet. */
  public static Path newest(Path member) throws IOException {
    Path unnumbered = member.resolve(LEGACY_FETCHED);
    if (Files.isDirectory(unnumbered)) {
      add(unnumbered, member);
    }
    List<Path> all = all(member);
    return all.isEmpty() ? member.resolve(FIRST) : all.getLast();
  }

  /** Makes a complete directory the current state, atomically and durably. */
  public static void add(Path complete, Path member) throws IOException {
    List<Path> all = all(member);
    int next = all.isEmpty() ? 1 : number(all.getLast()) + 1;
    Files.move(complete, member.resolve(FIRST + "." + next), StandardCopyOption.ATOMIC_MOVE);
    DurableFiles.sync(member);
  }

  /** Returns the directories that have been superseded. */
  static List<Path> obsolete(Path member) throws IOException {
    Path newest = newest(member);
    return all(member).stream().filter(directory -> !directory.equals(newest)).toList();
  }

  /** Returns the state directories, sorted by number. */
  private static List<Path> all(Path member) {
    try (Stream<Path> list = Files.list(member)) {
      return list.filter(path -> number(path) >= 0)
          .sorted(Comparator.comparingInt(MemberDbDirectories::number))
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the number of a state directory, or -1 for any other path. */
  private static int number(Path directory) {
    String name = String.valueOf(directory.getFileName());
    Matcher numbered = NUMBERED.matcher(name);
    return numbered.matches() ? Integer.parseInt(numbered.group(1)) : name.equals(FIRST) ? 0 : -1;
  }
}
