package kontiki.kvstore.cli;

import java.io.IOException;
import kontiki.kvstore.api.pb.CompactionRequest;
import kontiki.kvstore.api.pb.KVGrpc;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "compaction",
    description = "Compact the history before a revision.",
    footerHeading = "%nExample:%n",
    footer = "  kontiki kv compaction 1234")
final class CompactionCommand extends AbstractKvCommand {

  @Parameters(paramLabel = "REVISION", description = "The oldest revision to keep.")
  private long revision;

  @Option(
      names = "--physical",
      description = "Wait until the old revisions are physically removed.")
  private boolean physical;

  @Option(
      names = "--yes",
      description = "Do not ask before compacting the history of this host's cluster.")
  private boolean yes;

  @Override
  public void execute() throws IOException {
    new KeyLossGuard(this, yes).confirmCompaction(revision);
    var request = CompactionRequest.newBuilder().setRevision(revision).setPhysical(physical);
    call(KVGrpc.getCompactMethod(), request.build());
    out().line("compacted revision " + revision);
  }
}
