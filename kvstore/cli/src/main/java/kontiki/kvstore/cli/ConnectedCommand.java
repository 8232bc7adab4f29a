package kontiki.kvstore.cli;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;

/**
 * Base class for {@code kontiki kv} commands in other packages. Provides the global flags, the
 * output and one-line errors.
 */
public abstract class ConnectedCommand extends StoreCommand {

  /** Runs the command. Errors returned by the store may be thrown unwrapped. */
  protected abstract void perform() throws Exception;

  @Override
  final void ask() throws Exception {
    perform();
  }

  /** Returns the endpoints and credentials selected by the global flags. */
  protected final Connection connection() {
    return options().connection();
  }

  /**
   * Returns the connection settings for other endpoints. Non-null TLS files override the global
   * flags.
   */
  protected final Connection connection(
      List<String> endpoints, @Nullable Path cacert, @Nullable Path cert, @Nullable Path key) {
    return connection().to(endpoints, cacert, cert, key);
  }

  /** Returns the output format selected with {@code -w}. */
  protected final String format() {
    return options().format();
  }

  /** Prints text and flushes the output. */
  protected final void print(String text) {
    out().text(text);
    out().flush();
  }

  /** Prints text without escaping its terminal control sequences, and flushes the output. */
  protected final void printRaw(String text) {
    out().bytes(ByteString.copyFromUtf8(text));
    out().flush();
  }

  /** Returns an error for invalid arguments (exit code 128, as in etcdctl). */
  protected static RuntimeException badArguments(String message) {
    return KvFailure.badArguments(message);
  }

  /** Returns an error for an unsupported format or option (exit code 4, as in etcdctl). */
  protected static RuntimeException unsupported(String message) {
    return new KvFailure(KvFailure.Exit.BAD_FEATURE, message);
  }

  /**
   * Returns an error for existing data that prevents the command from running (exit code 3, as in
   * etcdctl).
   */
  protected static RuntimeException invalid(String message) {
    return new KvFailure(KvFailure.Exit.INVALID_INPUT, message);
  }

  /** Returns a general error (exit code 1). */
  protected static RuntimeException failed(String message) {
    return new KvFailure(KvFailure.Exit.ERROR, message);
  }

  /** Returns the message of a failure, unwrapping execution exceptions and gRPC statuses. */
  public static String reason(Throwable failure) {
    Throwable cause = failure;
    while (cause instanceof ExecutionException && cause.getCause() != null) {
      cause = cause.getCause();
    }
    if (cause instanceof StatusRuntimeException refused) {
      return KvFailure.text(refused.getStatus());
    }
    return cause.getMessage() == null ? cause.toString() : cause.getMessage();
  }

  /** Formats a byte count as etcdctl does, for example 25 kB. */
  public static String size(long bytes) {
    return GoText.bytes(bytes);
  }

  /** Returns the key in double quotes, escaped so that it fits on one line. */
  protected static String quote(ByteString key) {
    return GoText.quote(key);
  }

  /** Returns a readable message for a store or network error. */
  protected static String text(Status status) {
    return KvFailure.text(status);
  }

  /** Parses durations such as 5s, 200ms or 1m30s. */
  public static final class Time implements ITypeConverter<Duration> {
    @Override
    public Duration convert(String text) {
      return GoText.parseDuration(text);
    }
  }
}
