package kontiki.kvstore.cli;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.util.List;
import java.util.function.Supplier;
import kontiki.kvstore.api.KeyRange;
import kontiki.kvstore.api.pb.KVGrpc;
import kontiki.kvstore.api.pb.PutRequest;

/** The {@code put} command. */
final class PutCommand extends AbstractKvCommand {
  private final CommandSpecBuilder builder = specBuilder("put", "Write a key.");
  private final Supplier<List<String>> arguments =
      builder.arguments(
          "KEY [VALUE]", "The key and its value (default: read the value from standard input).");
  private final Supplier<String> lease =
      builder.stringOption("--lease", "ID", "0", "Attach the key to this lease.");
  private final Supplier<Boolean> prevKv =
      builder.flag("--prev-kv", "Print the previous key-value pair.");
  private final Supplier<Boolean> ignoreValue =
      builder.flag("--ignore-value", "Keep the key's current value.");
  private final Supplier<Boolean> ignoreLease =
      builder.flag("--ignore-lease", "Keep the key's current lease.");
  private final Supplier<Boolean> yes = builder.flag("--yes", KeyLossGuard.YES_HELP);

  PutCommand() {
    builder.examples(
        "  kontiki kv put greeting hello",
        "  kontiki kv put config < config.json    read the value from standard input",
        "  kontiki kv put -- key -value           a value that begins with '-'",
        "  kontiki kv put session x --lease 32695410dcc0ca06");
  }

  @Override
  public void execute() throws IOException {
    var printer = printer();
    // Read the password first, because it may precede the value on standard input.
    var _ = options().credentials();
    var request = request(true);
    new KeyLossGuard(this, yes.get()).confirmWrites(List.of(KeyRange.single(request.getKey())));
    printer.put(call(KVGrpc.getPutMethod(), request));
  }

  /** Within {@code txn}, standard input holds the transaction, so no value is read from it. */
  PutRequest request(boolean valueFromInput) throws IOException {
    if (arguments.get().isEmpty() || arguments.get().size() > 2) {
      throw KvCommandException.badArguments(
          "put command needs 1 argument and input from stdin or 2 arguments");
    }
    if (ignoreValue.get() && arguments.get().size() > 1) {
      throw KvCommandException.badArguments(
          "put command needs only 1 argument when 'ignore-value' is set");
    }
    var request =
        PutRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8(arguments.get().getFirst()))
            .setLease(LeaseCommand.parseId(lease.get(), "bad lease ID"))
            .setPrevKv(prevKv.get())
            .setIgnoreValue(ignoreValue.get())
            .setIgnoreLease(ignoreLease.get());
    if (arguments.get().size() == 2) {
      request.setValue(ByteString.copyFromUtf8(arguments.get().get(1)));
    } else if (!ignoreValue.get()) {
      request.setValue(valueFromInput ? ByteString.readFrom(in()) : ByteString.EMPTY);
      if (request.getValue().isEmpty()) {
        throw KvCommandException.badArguments(
            "put command needs 1 argument and input from stdin or 2 arguments: to store an empty"
                + " value, pass \"\"");
      }
    }
    return request.build();
  }
}
