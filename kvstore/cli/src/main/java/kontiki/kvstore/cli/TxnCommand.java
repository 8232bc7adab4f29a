package kontiki.kvstore.cli;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import kontiki.kvstore.api.KeyRange;
import kontiki.kvstore.api.pb.KVGrpc;
import kontiki.kvstore.api.pb.TxnRequest;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "txn",
    description = "Run a transaction: compare, then apply one of two request lists atomically.",
    footerHeading = "%nStandard input:%n",
    footer = {
      "  Three sections with one entry per line, each ended by an empty line:",
      "  comparisons, requests to run if all succeed, and requests to run otherwise.",
      "",
      "  value(\"lock\") = \"free\"",
      "",
      "  put lock mine",
      "",
      "  get lock",
      "",
      "Comparisons: mod, create, ver, lease or value of (\"KEY\"); <, =, != or >; a \"VALUE\".",
    })
final class TxnCommand extends AbstractKvCommand {

  @Option(
      names = {"-i", "--interactive"},
      description = "Prompt for each section.")
  private boolean interactive;

  @Option(names = "--yes", description = KeyLossGuard.YES_HELP)
  private boolean yes;

  @Override
  public void execute() throws IOException {
    var printer = printer();
    // Read the password first, because it may be the first line of standard input.
    var _ = options().credentials();
    var input = new BufferedReader(new InputStreamReader(in(), StandardCharsets.UTF_8));
    var request =
        new TxnReader(input, interactive ? prompt -> print(prompt + "\n") : _ -> {}).read();
    new KeyLossGuard(this, yes).confirmWrites(writtenRanges(request));
    printer.txn(call(KVGrpc.getTxnMethod(), request));
  }

  private static List<KeyRange> writtenRanges(TxnRequest request) {
    return Stream.concat(request.getSuccessList().stream(), request.getFailureList().stream())
        .filter(op -> op.hasRequestPut() || op.hasRequestDeleteRange())
        .map(op ->
            op.hasRequestPut()
                ? KeyRange.single(op.getRequestPut().getKey())
                : new KeyRange(
                    op.getRequestDeleteRange().getKey(), op.getRequestDeleteRange().getRangeEnd()))
        .distinct()
        .toList();
  }
}
