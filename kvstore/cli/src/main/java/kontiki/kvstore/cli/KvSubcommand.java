package kontiki.kvstore.cli;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import kontiki.kvstore.api.internal.GoDuration;
import kontiki.kvstore.cli.output.GoFormat;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;

/**
 * Base class for {@code kontiki kv} commands in other packages. Provides the global flags, the
 * output and one-line errors.
 */
public abstract class KvSubcommand extends AbstractKvCommand {

  /** Runs the command. Errors returned by the store may be thrown unwrapped. */
  protected abstract void perform() throws Exception;

  @Override
  public final void execute() throws Exception {
    perform();
  }

  /** Returns the endpoints and credentials selected by the global flags. */
  protected final KvConnectionConfig connection() {
    return options().connection();
  }

  /** Returns the settings for other endpoints. Non-null TLS files override the global flags. */
  protected final KvConnectionConfig connection(
      List<String> endpoints, @Nullable Path cacert, @Nullable Path cert, @Nullable Path key) {
    return connection().withEndpoints(endpoints, cacert, cert, key);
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
    return KvCommandException.badArguments(message);
  }

  /** Returns an error for an unsupported format or option (exit code 4, as in etcdctl). */
  protected static RuntimeException unsupported(String message) {
    return new KvCommandException(KvCommandException.ExitCode.BAD_FEATURE, message);
  }

  /** Returns an error for existing data that blocks the command (exit code 3, as in etcdctl). */
  protected static RuntimeException invalid(String message) {
    return new KvCommandException(KvCommandException.ExitCode.INVALID_INPUT, message);
  }

  /** Returns a general error (exit code 1). */
  protected static RuntimeException failed(String message) {
    return new KvCommandException(KvCommandException.ExitCode.ERROR, message);
  }

  /** Returns the message of a failure, unwrapping execution exceptions and gRPC statuses. */
  public static String errorMessage(Throwable failure) {
    Throwable cause = failure;
    while (cause instanceof ExecutionException && cause.getCause() != null) {
      cause = cause.getCause();
    }
    if (cause instanceof StatusRuntimeException statusError) {
      return KvCommandException.statusMessage(statusError.getStatus());
    }
    return cause.getMessage() == null ? cause.toString() : cause.getMessage();
  }

  /** Formats a byte count as etcdctl does, for example 25 kB. */
  public static String formatBytes(long bytes) {
    return GoFormat.bytes(bytes);
  }

  /** Returns the key in double quotes, escaped so that it fits on one line. */
  protected static String quote(ByteString key) {
    return GoFormat.quote(key);
  }

  /** Returns a readable message for a store or network error. */
  protected static String statusMessage(Status status) {
    return KvCommandException.statusMessage(status);
  }

  /** Parses durations such as 5s, 200ms or 1m30s. */
  public static final class DurationConverter implements ITypeConverter<Duration> {
    @Override
    public Duration convert(String text) {
      return GoDuration.parse(text);
    }
  }
}
