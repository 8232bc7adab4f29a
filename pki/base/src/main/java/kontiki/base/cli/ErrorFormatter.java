package kontiki.base.cli;

import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/** Formats an exception as one line: {@code error: MESSAGE}. */
public final class ErrorFormatter {

  private ErrorFormatter() {}

  public static String format(Throwable failure) {
    return "error: " + text(failure);
  }

  /** Returns the message on one line, without the prefix. */
  public static String text(Throwable failure) {
    Throwable cause = unwrap(failure);
    String message = cause.getMessage();
    return switch (cause) {
      case NoSuchFileException file -> "there is no file " + file.getFile();
      case AccessDeniedException file -> "permission denied: " + file.getFile();
      case FileAlreadyExistsException file -> file.getFile() + " already exists";
      case FileSystemException file -> file.getFile() + ": " + singleLine(file.getReason(), file);
      case ConnectException connect -> "cannot connect: " + singleLine(message, connect);
      default -> singleLine(message, cause);
    };
  }

  private static Throwable unwrap(Throwable failure) {
    Throwable cause = failure.getCause();
    boolean wrapper =
        failure instanceof UncheckedIOException
            || failure instanceof CompletionException
            || failure instanceof ExecutionException;
    return wrapper && cause != null ? unwrap(cause) : failure;
  }

  private static String singleLine(@Nullable String message, Throwable failure) {
    if (message == null || message.isBlank()) {
      return failure.getClass().getSimpleName();
    }
    return message.strip().replaceAll("\\s*\\R\\s*", " | ");
  }
}
