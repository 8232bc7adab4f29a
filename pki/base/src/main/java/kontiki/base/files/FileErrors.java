package kontiki.base.files;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;

/** Describes failed file operations. Stateless. */
public final class FileErrors {
  private FileErrors() {}

  /** Returns a message for the user. For these two exceptions, the JDK gives only the path. */
  public static String message(IOException e) {
    return switch (e) {
      case AccessDeniedException denied -> denied.getFile() + ": permission denied";
      case NoSuchFileException missing -> missing.getFile() + ": no such file or directory";
      case IOException other -> String.valueOf(other.getMessage());
    };
  }
}
