package kontiki.kvstore.cli;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import java.io.InputStream;
import java.util.List;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/**
 * Base class for commands that talk to the store. Looks up the global flags, turns store errors
 * into one-line messages, and flushes the output.
 */
abstract class StoreCommand implements Runnable {
  @Spec private CommandSpec spec = CommandSpec.create();

  /**
   * Starts declaring this command's flags and arguments in code. Annotated commands do not need
   * this.
   */
  final Words words(String name, String description) {
    var words = new Words(this, name, description);
    spec = words.spec();
    return words;
  }

  /** Returns the picocli model of this command. */
  final CommandSpec spec() {
    return spec;
  }

  /** Throws etcdctl's error if the number of arguments is not {@code count}. */
  static void require(List<String> arguments, int count, String problem) {
    if (arguments.size() != count) {
      throw KvFailure.badArguments(problem);
    }
  }

  /** Runs the command. */
  abstract void ask() throws Exception;

  @Override
  public final void run() {
    try {
      ask();
    } catch (StatusRuntimeException e) {
      throw KvFailure.of(e);
    } catch (RuntimeException e) {
      throw e;
    } catch (Exception e) {
      throw new KvFailure(KvFailure.Exit.ERROR, String.valueOf(e.getMessage()), e);
    } finally {
      out().flush();
    }
  }

  private KvCommand kv() {
    for (CommandSpec above = spec; above != null; above = above.parent()) {
      if (above.userObject() instanceof KvCommand kv) {
        return kv;
      }
    }
    throw new IllegalStateException(spec.name() + " must be a subcommand of kv");
  }

  final GlobalOptions options() {
    return kv().options();
  }

  final Output out() {
    return kv().out();
  }

  final StoppedStore stopped() {
    return kv().stopped();
  }

  final InputStream in() {
    return kv().in();
  }

  /** Sends one request and prints the success message. */
  final <Q, R extends Message> void tell(MethodDescriptor<Q, R> method, Q request, String done) {
    var printer = printer(Format.Answer.MESSAGE);
    try (var store = options().connection().open()) {
      printer.auth(store.call(method, request), done);
    }
  }

  final Printer printer(Format.Answer answer) {
    return options().printer(answer, out());
  }
}
