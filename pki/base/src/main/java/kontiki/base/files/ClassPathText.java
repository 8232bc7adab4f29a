package kontiki.base.files;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Reads the text files that are built into the jars. */
public final class ClassPathText {
  private ClassPathText() {}

  /** Returns the lines of a UTF-8 resource in the package of a class. */
  public static List<String> lines(Class<?> owner, String name) {
    try (InputStream text = owner.getResourceAsStream(name)) {
      if (text == null) {
        throw new IllegalStateException(name + " is missing from the artifact");
      }
      return new String(text.readAllBytes(), StandardCharsets.UTF_8).lines().toList();
    } catch (IOException unreadable) {
      throw new UncheckedIOException(name, unreadable);
    }
  }
}
