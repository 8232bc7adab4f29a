package kontiki.kvstore.cli;

import java.io.IOException;
import java.util.List;
import java.util.function.Supplier;
import kontiki.kvstore.api.KeyRange;
import kontiki.kvstore.api.pb.DeleteRangeRequest;
import kontiki.kvstore.api.pb.KVGrpc;

/** The {@code del} command. */
final class KvDeleteCommand extends AbstractKvCommand {
  private final CommandSpecBuilder builder =
      specBuilder("del", "Delete a key or a range of keys, and print how many were deleted.");
  private final Supplier<List<String>> arguments =
      builder.arguments("KEY [END]", "The key, and an optional range end.");
  private final Supplier<Boolean> prefix =
      builder.flag("--prefix", "Delete all keys with the prefix KEY.");
  private final Supplier<Boolean> fromKey =
      builder.flag("--from-key", "Delete all keys >= KEY, in byte order.");
  private final Supplier<Boolean> prevKv =
      builder.flag("--prev-kv", "Print the deleted key-value pairs.");
  private final Supplier<Boolean> all =
      builder.flag("--all", "Instead of KEY: delete every key. It asks first.");
  private final Supplier<Boolean> yes =
      builder.flag(
          "--yes", "Do not ask before deleting all keys, or objects of this host's cluster.");

  KvDeleteCommand() {
    builder.examples(
        "  kontiki kv del greeting",
        "  kontiki kv del --prefix /old/ --prev-kv",
        "  kontiki kv del --all --yes");
  }

  @Override
  public void execute() throws IOException {
    var printer = printer();
    var guard = new KeyLossGuard(this, yes.get());
    DeleteRangeRequest request = all.get() ? requestForAllKeys() : request();
    if (all.get()) {
      guard.confirmAllKeys();
    } else {
      guard.confirmWrites(List.of(new KeyRange(request.getKey(), request.getRangeEnd())));
    }
    printer.delete(call(KVGrpc.getDeleteRangeMethod(), request));
  }

  private DeleteRangeRequest requestForAllKeys() {
    if (!arguments.get().isEmpty() || prefix.get() || fromKey.get()) {
      throw KvCommandException.badArguments("--all takes no KEY, --prefix or --from-key");
    }
    return request(KeyRange.all());
  }

  DeleteRangeRequest request() {
    if (arguments.get().isEmpty()) {
      throw KvCommandException.badArguments(
          "del command needs one argument as key and an optional argument as range_end");
    }
    if (all.get()) {
      throw KvCommandException.badArguments("a transaction cannot use --all");
    }
    rejectMalformedFlags();
    var range = KvGetCommand.parseRange("del", arguments.get(), prefix.get(), fromKey.get());
    if (arguments.get().getFirst().isEmpty() && (prefix.get() || fromKey.get())) {
      throw KvCommandException.badArguments(
          "KEY is empty, so nothing was deleted: to delete every key, use 'del --all'");
    }
    return request(range);
  }

  private DeleteRangeRequest request(KeyRange range) {
    return DeleteRangeRequest.newBuilder()
        .setKey(range.key())
        .setRangeEnd(range.end())
        .setPrevKv(prevKv.get())
        .build();
  }

  /** Etcdctl rejects these. Picocli reads {@code -1} as a key, and {@code --prefix=} as false. */
  private void rejectMalformedFlags() {
    for (String word : spec().commandLine().getParseResult().originalArgs()) {
      if (word.equals("--")) {
        return;
      }
      if (word.matches("--(prefix|from-key|prev-kv)=")
          || (word.matches("-.+") && arguments.get().contains(word))) {
        throw KvCommandException.badArguments(
            "invalid flag " + word + ": if it is a key, put -- before it");
      }
    }
  }
}
