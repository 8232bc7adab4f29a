package kontiki.kvstore.cli;

import io.grpc.Status;
import picocli.CommandLine.IExitCodeGenerator;

/** An expected command failure, with a message for the user and etcdctl's exit code. */
public final class KvCommandException extends RuntimeException implements IExitCodeGenerator {
  private static final long serialVersionUID = 1;

  /** etcdctl's exit codes (from its {@code pkg/cobrautl}). */
  public enum ExitCode {
    ERROR(1),
    BAD_CONNECTION(2),
    INVALID_INPUT(3),
    BAD_FEATURE(4),
    INTERRUPTED(5),
    IO(6),
    BAD_ARGUMENTS(128);

    private final int code;

    ExitCode(int code) {
      this.code = code;
    }

    int code() {
      return code;
    }
  }

  private final ExitCode exit;

  public KvCommandException(ExitCode exit, String message) {
    super(message);
    this.exit = exit;
  }

  public KvCommandException(ExitCode exit, String message, Throwable cause) {
    super(message, cause);
    this.exit = exit;
  }

  public static KvCommandException badArguments(String message) {
    return new KvCommandException(ExitCode.BAD_ARGUMENTS, message);
  }

  public static KvCommandException failed(String message) {
    return new KvCommandException(ExitCode.ERROR, message);
  }

  public static KvCommandException failed(String message, Throwable cause) {
    return new KvCommandException(ExitCode.ERROR, message, cause);
  }

  /** Returns an error for an unsupported format or option value. */
  public static KvCommandException unsupported(String message) {
    return new KvCommandException(ExitCode.BAD_FEATURE, message);
  }

  /** Returns an error for malformed input, or for existing data that blocks the command. */
  public static KvCommandException invalidInput(String message) {
    return new KvCommandException(ExitCode.INVALID_INPUT, message);
  }

  /** Wraps a gRPC failure. Store errors keep their message, and network errors are reworded. */
  public static KvCommandException of(Exception failure) {
    return failed(statusMessage(Status.fromThrowable(failure)), failure);
  }

  public static String statusMessage(Status status) {
    String description = status.getDescription();
    if (status.getCode() == Status.Code.DEADLINE_EXCEEDED
        && (description == null || !description.startsWith("etcdserver:"))) {
      return "context deadline exceeded";
    }
    Throwable cause = status.getCause();
    while (cause != null && cause.getCause() != null) {
      cause = cause.getCause();
    }
    if (cause != null && cause.getMessage() != null) {
      return (description == null ? "" : description + ": ") + cause.getMessage();
    }
    return description == null ? status.getCode().name() : description;
  }

  @Override
  public int getExitCode() {
    return exit.code;
  }
}
