package kontiki.kvstore.cli;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import java.io.InputStream;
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
      throw new KvCommandException(
          KvCommandException.ExitCode.ERROR, String.valueOf(e.getMessage()), e);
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

  public final OfflineStore offlineStore() {
    return kv().offlineStore();
  }

  public final InputStream in() {
    return kv().in();
  }

  /** Sends one request and prints the success message. */
  public final <Q, R extends Message> void callAndPrint(
      MethodDescriptor<Q, R> method, Q request, String successMessage) {
    var printer = printer(EtcdctlOutputFormat.ResponseKind.MESSAGE);
    try (var store = options().connection().open()) {
      printer.auth(store.call(method, request), successMessage);
    }
  }

  public final ResponsePrinter printer(EtcdctlOutputFormat.ResponseKind kind) {
    return options().printer(kind, out());
  }
}
