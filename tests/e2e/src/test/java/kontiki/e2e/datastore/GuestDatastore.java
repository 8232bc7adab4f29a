package kontiki.e2e.datastore;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import kontiki.e2e.fixture.GuestHost;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.LocalCommands;
import kontiki.e2e.fixture.Poll;
import kontiki.e2e.fixture.Result;
import kontiki.e2e.fixture.Testbed;

/** Three members in guests, which the test's thread manages with etcdctl from outside. */
final class GuestDatastore {
  static final int TIMEOUT_SECONDS = 180;
  static final String KONTIKI = LocalCommands.ROOT.resolve("kontiki").toString();

  private final Testbed testbed;
  private final Path pki;
  private final List<GuestMember> members = new ArrayList<>();

  GuestDatastore(Testbed testbed) {
    this.testbed = testbed;
    pki = testbed.directory().resolve("pki");
    List<GuestHost> hosts =
        Stream.of("m1", "m2", "m3").map(name -> (GuestHost) testbed.addHost(name)).toList();
    LocalCommands.run(KONTIKI, "pki", "init", "--dir=" + pki, "--members=" + list(hosts, "%s=%s"))
        .succeeds();
    for (GuestHost host : hosts) {
      LocalCommands.run("mkdir", host.logDirectory().toString()).succeeds();
      members.add(
          new GuestMember(host, Path.of(host.share(pki)), list(hosts, "%s=https://%s:2380")));
    }
    concurrently(members, GuestMember::start);
    awaitServing();
  }

  private static String list(List<GuestHost> hosts, String format) {
    return hosts.stream()
        .map(host -> format.formatted(host.name(), host.address()))
        .collect(joining(","));
  }

  List<GuestMember> members() {
    return List.copyOf(members);
  }

  List<GuestMember> except(GuestMember member) {
    return members.stream().filter(other -> !other.equals(member)).toList();
  }

  /** Cuts the power of the guests at once, boots them, and restarts the members that ran. */
  void cutPower(List<GuestMember> targets) {
    concurrently(targets, member -> member.host().powerOff());
    concurrently(
        targets,
        member -> {
          member.host().powerOn();
          if (member.isStarted()) {
            member.start();
          }
        });
  }

  /** Waits until each started member serves a linearizable read. */
  void awaitServing() {
    for (GuestMember member : members.stream().filter(GuestMember::isStarted).toList()) {
      await(() -> assertThat(member.log()).contains("ready to serve client requests"));
      await(() -> etcdctl(member, "get ready").succeeds());
    }
  }

  /** Repeats the step until its assertions pass. Fails at once if a member has exited. */
  <T> T await(Supplier<T> step) {
    var result = new AtomicReference<T>();
    Poll.within(
        TIMEOUT_SECONDS,
        () -> {
          for (GuestMember member : members) {
            Matcher error = Pattern.compile("(?m)^error: .*").matcher(member.log());
            if (member.isStarted() && error.find()) {
              throw new IllegalStateException(member + " has exited: " + error.group());
            }
          }
          result.set(step.get());
        });
    return result.get();
  }

  /** Returns a number from the member's status, such as {@code RaftIndex}. */
  long status(GuestMember member, String field) {
    String status = await(() -> etcdctl(member, "endpoint status -w fields").output());
    Matcher value = Pattern.compile('"' + field + "\" : (\\d+)").matcher(status);
    assertThat(value.find()).as("%s in %s", field, status).isTrue();
    return Long.parseUnsignedLong(value.group(1));
  }

  /**
   * Returns the keys and values, which must be the same on all members. Writes must have stopped.
   */
  String content() {
    List<String> contents =
        members.stream()
            .map(member -> await(() -> etcdctl(member, "get --from-key ! -w json").output()))
            .map(response -> response.substring(response.indexOf('}')))
            .toList();
    assertThat(contents.stream().distinct().count()).as("different contents").isOne();
    return contents.getFirst();
  }

  /** Returns the flags with which a client reaches the members. */
  String clientFlags(List<GuestMember> endpoints) {
    return "--endpoints=%s --cacert=%s/ca.crt --cert=%2$s/kv.crt --key=%2$s/kv.key"
        .formatted(
            endpoints.stream().map(GuestMember::clientUrl).collect(joining(",")),
            pki.resolve("store-client"));
  }

  Result etcdctl(GuestMember member, String line) {
    return etcdctl(member, line, "");
  }

  Result etcdctl(GuestMember member, String line, String stdin) {
    String command = "etcdctl " + clientFlags(List.of(member)) + " " + line;
    return LocalCommands.run(
        Host.DEFAULT_TIMEOUT, stdin, testbed.network().enter(command.split(" ")));
  }

  static void concurrently(List<GuestMember> members, Consumer<GuestMember> action) {
    try (var threads = Executors.newCachedThreadPool()) {
      members.stream()
          .map(member -> CompletableFuture.runAsync(() -> action.accept(member), threads))
          .toList()
          .forEach(CompletableFuture::join);
    }
  }
}
