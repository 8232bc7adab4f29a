package kontiki.kvstore.cli;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "make-mirror",
    description = {
      "Mirror keys and their changes to another cluster.",
      "Runs until Ctrl-C, and prints the number of keys written every 30 seconds. Keys that exist",
      "only in the destination are kept. Leases are not copied."
    },
    footerHeading = "%nExample:%n",
    footer = {
      "  kontiki kv make-mirror 10.0.0.9:2379 --prefix /config/ \\",
      "    --dest-cacert other-ca.crt --dest-cert other.crt --dest-key other.key"
    })
final class MakeMirrorCommand extends AbstractKvCommand {
  @Parameters(arity = "0..*", paramLabel = "HOST:PORT", description = "The destination cluster.")
  private List<String> arguments = List.of();

  @Option(
      names = "--prefix",
      paramLabel = "PREFIX",
      description = "Mirror only keys with this prefix.")
  private String prefix = "";

  @Option(
      names = "--dest-prefix",
      paramLabel = "PREFIX",
      description = "Replace --prefix with this prefix in the destination.")
  private String destinationPrefix = "";

  @Option(names = "--no-dest-prefix", description = "Strip --prefix in the destination.")
  private boolean noPrefix;

  @Option(
      names = "--dest-cacert",
      paramLabel = "FILE",
      description = "CA bundle for the destination (default: --cacert).")
  private @Nullable Path cacert;

  @Option(
      names = "--dest-cert",
      paramLabel = "FILE",
      description = "Client certificate for the destination (default: --cert).")
  private @Nullable Path cert;

  @Option(
      names = "--dest-key",
      paramLabel = "FILE",
      description = "Client key for the destination (default: --key).")
  private @Nullable Path key;

  @Option(
      names = "--dest-insecure-transport",
      arity = "0..1",
      fallbackValue = "true",
      paramLabel = "false",
      description = "Only false is supported. For plaintext, use an http:// destination.")
  private boolean insecure;

  @Option(
      names = "--dest-user",
      paramLabel = "NAME[:PASSWORD]",
      description = "User for the destination. A missing password is prompted for.")
  private String user = "";

  @Option(
      names = "--dest-password",
      paramLabel = "PASSWORD",
      description = "Password for the destination. Visible in the process list.")
  private String password = "";

  @Override
  public void execute() throws InterruptedException {
    requireArgumentCount(arguments, 1, "make-mirror takes one destination argument");
    if (noPrefix && !destinationPrefix.isEmpty()) {
      throw KvCommandException.badArguments(
          "`--dest-prefix` and `--no-dest-prefix` cannot be set at the same time, choose one");
    }
    if (insecure) {
      throw KvCommandException.badArguments(
          "--dest-insecure-transport is not supported: for plaintext, use an http:// destination");
    }
    KvConnectionConfig from = connection();
    KvConnectionConfig to = destination();
    String targetPrefix = noPrefix ? "" : destinationPrefix.isEmpty() ? prefix : destinationPrefix;
    ManagedChannel source = from.channel();
    ManagedChannel destination = to.channel();
    try {
      new MirrorSyncer(
              from.authenticate(source),
              to.authenticate(destination),
              new MirrorSyncer.PrefixMapping(
                  ByteString.copyFromUtf8(prefix), ByteString.copyFromUtf8(targetPrefix)),
              from.commandTimeout(),
              total -> print(total + "\n"))
          .run();
    } finally {
      source.shutdownNow();
      destination.shutdownNow();
    }
  }

  private KvConnectionConfig destination() {
    KvConnectionConfig base = connection().withEndpoints(arguments, cacert, cert, key);
    var credentials = UserCredentials.of(user, password, "Destination Password: ", in());
    return new KvConnectionConfig(
        base.endpoints(),
        base.certificates(),
        base.dialTimeout(),
        base.commandTimeout(),
        credentials);
  }
}
