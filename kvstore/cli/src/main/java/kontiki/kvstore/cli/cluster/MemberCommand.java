package kontiki.kvstore.cli.cluster;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import kontiki.base.cli.GroupCommand;
import kontiki.base.time.Poller;
import kontiki.kvstore.api.EtcdError;
import kontiki.kvstore.api.pb.ClusterGrpc;
import kontiki.kvstore.api.pb.MemberAddRequest;
import kontiki.kvstore.api.pb.MemberAddResponse;
import kontiki.kvstore.api.pb.MemberListRequest;
import kontiki.kvstore.api.pb.MemberListResponse;
import kontiki.kvstore.api.pb.MemberPromoteRequest;
import kontiki.kvstore.api.pb.MemberRemoveRequest;
import kontiki.kvstore.api.pb.MemberUpdateRequest;
import kontiki.kvstore.api.pb.ResponseHeader;
import kontiki.kvstore.cli.AbstractKvCommand;
import kontiki.kvstore.cli.KvCommandException;
import kontiki.kvstore.cli.direct.UnaryKvClient;
import kontiki.kvstore.cli.output.EtcdctlOutputFormat;
import kontiki.kvstore.cli.output.GoFormat;
import kontiki.kvstore.cli.output.MemberCommandOutput;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "member",
    description = "List and change the cluster members.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      MemberCommand.ListMembers.class,
      MemberCommand.Add.class,
      MemberCommand.Remove.class,
      MemberCommand.Update.class,
      MemberCommand.Promote.class
    })
public final class MemberCommand extends GroupCommand {
  private static final Duration UNHEALTHY_TIMEOUT = Duration.ofSeconds(7);
  private static final Duration RETRY_INTERVAL = Duration.ofMillis(250);

  static MemberListResponse list(UnaryKvClient store) {
    return store.call(
        ClusterGrpc.getMemberListMethod(),
        MemberListRequest.newBuilder().setLinearizable(true).build());
  }

  @Command(
      name = "list",
      description = "List all members: ID, status, name, peer and client URLs, learner.",
      footerHeading = "%nExample:%n",
      footer = "  kontiki kv member list -w table")
  static final class ListMembers extends AbstractKvCommand {
    @Override
    public void execute() {
      var printer = printer(EtcdctlOutputFormat.ResponseKind.MEMBERS);
      try (var store = connection().open()) {
        printer.members(list(store));
      }
    }
  }

  private static final String CLUSTER_SUFFIX = " cluster %16x";

  private static MemberCommandOutput changeResult(
      long id, String action, ResponseHeader header, Message response) {
    String line = ("Member %16x " + action + CLUSTER_SUFFIX).formatted(id, header.getClusterId());
    return new MemberCommandOutput(List.of(line), header, response);
  }

  /**
   * Retries while the cluster reports that it is unhealthy, because it accepts membership changes
   * only after having a leader for 5 s.
   */
  private static <Q, A> A callWithRetry(
      UnaryKvClient store, MethodDescriptor<Q, A> method, Q request) throws InterruptedException {
    return new Poller(UNHEALTHY_TIMEOUT, RETRY_INTERVAL)
        .retry(
            () -> store.call(method, request),
            error ->
                EtcdError.UNHEALTHY.message().equals(Status.fromThrowable(error).getDescription()));
  }

  /** Parses a hexadecimal member ID. */
  static long parseId(String text) {
    try {
      return Long.parseUnsignedLong(text, 16);
    } catch (NumberFormatException e) {
      throw KvCommandException.badArguments(
          "bad member ID arg (" + GoFormat.quote(text) + " is not a number), expecting ID in Hex");
    }
  }

  @Command(
      name = "add",
      description = "Add a member to the cluster. Start the new member afterwards.",
      footerHeading = "%nExample:%n",
      footer = "  kontiki kv member add m4 --peer-urls=https://10.0.0.4:2380")
  static final class Add extends AbstractKvCommand {
    @Parameters(paramLabel = "NAME", description = "The name of the new member.")
    private String name = "";

    @Option(
        names = "--peer-urls",
        split = ",",
        required = true,
        paramLabel = "URL",
        description = "The peer URLs of the new member.")
    private List<String> peerUrls = List.of();

    @Option(
        names = "--learner",
        description = "Add it as a learner, which does not vote until it is promoted.")
    private boolean learner;

    @Override
    public void execute() throws InterruptedException {
      var printer = printer();
      try (var store = connection().open()) {
        var request = MemberAddRequest.newBuilder().addAllPeerURLs(peerUrls).setIsLearner(learner);
        var added = callWithRetry(store, ClusterGrpc.getMemberAddMethod(), request.build());
        printer.memberChange(new MemberCommandOutput(lines(added), added.getHeader(), added));
      }
    }

    private List<String> lines(MemberAddResponse added) {
      String as = added.getMember().getIsLearner() ? "as learner to" : "to";
      String initialCluster =
          added.getMembersList().stream()
              .flatMap(member -> {
                String memberName =
                    member.getID() == added.getMember().getID() ? name : member.getName();
                return member.getPeerURLsList().stream().map(url -> memberName + "=" + url);
              })
              .collect(Collectors.joining(","));
      return List.of(
          ("Member %16x added " + as + CLUSTER_SUFFIX)
              .formatted(added.getMember().getID(), added.getHeader().getClusterId()),
          "",
          "ETCD_NAME=" + GoFormat.quote(name),
          "ETCD_INITIAL_CLUSTER=" + GoFormat.quote(initialCluster),
          "ETCD_INITIAL_ADVERTISE_PEER_URLS=" + GoFormat.quote(String.join(",", peerUrls)),
          "ETCD_INITIAL_CLUSTER_STATE=\"existing\"");
    }
  }

  @Command(
      name = "remove",
      description = "Permanently remove a member from the cluster.",
      footerHeading = "%nExample:%n",
      footer = "  kontiki kv member remove 8211f1d0f64f3269")
  static final class Remove extends AbstractKvCommand {
    @Parameters(paramLabel = "ID", description = "The member ID, in hexadecimal.")
    private String member = "";

    @Override
    public void execute() throws InterruptedException {
      var printer = printer();
      long id = parseId(member);
      try (var store = connection().open()) {
        var request = MemberRemoveRequest.newBuilder().setID(id).build();
        var removed = callWithRetry(store, ClusterGrpc.getMemberRemoveMethod(), request);
        printer.memberChange(changeResult(id, "removed from", removed.getHeader(), removed));
      }
    }
  }

  @Command(
      name = "update",
      description = "Update the peer URLs of a member.",
      footerHeading = "%nExample:%n",
      footer = "  kontiki kv member update 8211f1d0f64f3269 --peer-urls=https://10.0.0.5:2380")
  static final class Update extends AbstractKvCommand {
    @Parameters(paramLabel = "ID", description = "The member ID, in hexadecimal.")
    private String member = "";

    @Option(
        names = "--peer-urls",
        split = ",",
        required = true,
        paramLabel = "URL",
        description = "The new peer URLs.")
    private List<String> peerUrls = List.of();

    @Override
    public void execute() {
      var printer = printer();
      long id = parseId(member);
      var request = MemberUpdateRequest.newBuilder().setID(id).addAllPeerURLs(peerUrls).build();
      var updated = call(ClusterGrpc.getMemberUpdateMethod(), request);
      printer.memberChange(changeResult(id, "updated in", updated.getHeader(), updated));
    }
  }

  @Command(
      name = "promote",
      description = "Promote a learner to a voting member.",
      footerHeading = "%nExample:%n",
      footer = "  kontiki kv member promote 8211f1d0f64f3269")
  static final class Promote extends AbstractKvCommand {
    @Parameters(paramLabel = "ID", description = "The learner's member ID, in hexadecimal.")
    private String member = "";

    @Override
    public void execute() {
      var printer = printer();
      long id = parseId(member);
      var request = MemberPromoteRequest.newBuilder().setID(id).build();
      var promoted = call(ClusterGrpc.getMemberPromoteMethod(), request);
      printer.memberChange(changeResult(id, "promoted in", promoted.getHeader(), promoted));
    }
  }
}
