package kontiki.kvstore.cli;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.util.List;
import kontiki.kvstore.cli.output.EtcdctlOutputFormat;
import kontiki.kvstore.cli.output.KvOutputWriter;
import kontiki.kvstore.cli.output.ResponsePrinter;
import kontiki.kvstore.cli.snapshot.OfflineStore;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/**
 * Base class for commands that talk to the store. Looks up the global flags, turns store errors
 * into one-line messages, and flushes the output.
 */
public abstract class AbstractKvCommand implements Runnable {
  @Spec private CommandSpec spec = CommandSpec.create();

  /** Starts declaring flags and arguments in code. Annotated commands do not need this. */
  final CommandSpecBuilder specBuilder(String name, String description) {
    var builder = new CommandSpecBuilder(this, name, description);
    spec = builder.spec();
    return builder;
  }

  /** Returns the picocli model of this command. */
  final CommandSpec spec() {
    return spec;
  }

  /** Throws etcdctl's error if the number of arguments is not {@code count}. */
  public static void requireArgumentCount(List<String> arguments, int count, String errorMessage) {
    if (arguments.size() != count) {
      throw KvCommandException.badArguments(errorMessage);
    }
  }

  /** Runs the command. */
  public abstract void execute() throws Exception;

  @Override
  public final void run() {
    try {
      execute();
    } catch (StatusRuntimeException e) {
      throw KvCommandException.of(e);
    } catch (RuntimeException e) {
      throw e;
    } catch (Exception e) {
      throw KvCommandException.failed(String.valueOf(e.getMessage()), e);
    } finally {
      out().flush();
    }
  }

  private KvCommand kv() {
    for (CommandSpec ancestor = spec; ancestor != null; ancestor = ancestor.parent()) {
      if (ancestor.userObject() instanceof KvCommand kv) {
        return kv;
      }
    }
    throw new IllegalStateException(spec.name() + " must be a subcommand of kv");
  }

  public final GlobalOptions options() {
    return kv().options();
  }

  public final KvOutputWriter out() {
    return kv().out();
  }

  public final PrintWriter err() {
    return spec.commandLine().getErr();
  }

  public final OfflineStore offlineStore() {
    return kv().offlineStore();
  }

  public final InputStream in() {
    return kv().in();
  }

  /** Returns the endpoints and credentials selected by the global flags. */
  public final KvConnectionConfig connection() {
    return KvConnectionConfig.of(options());
  }

  /** Connects, sends one request and disconnects. */
  public final <Q, R> R call(MethodDescriptor<Q, R> method, Q request) {
    try (var store = connection().open()) {
      return store.call(method, request);
    }
  }

  /** Sends one request and prints the success message. */
  public final <Q, R extends Message> void callAndPrint(
      MethodDescriptor<Q, R> method, Q request, String successMessage) {
    printer().auth(call(method, request), successMessage);
  }

  /** Prints text and flushes the output. */
  public final void print(String text) {
    out().text(text);
    out().flush();
  }

  /** Returns the printer for ordinary responses. Call it before sending a request. */
  public final ResponsePrinter printer() {
    return printer(EtcdctlOutputFormat.ResponseKind.MESSAGE);
  }

  public final ResponsePrinter printer(EtcdctlOutputFormat.ResponseKind kind) {
    return EtcdctlOutputFormat.parse(options().format())
        .printer(kind, options().hex(), false, out());
  }
}
