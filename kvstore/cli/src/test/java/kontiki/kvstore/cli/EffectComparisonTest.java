package kontiki.kvstore.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs each command that changes something with etcdctl on one etcd, and with kv on another. Each
 * must change the server's state, and leave both servers in the same one.
 */
class EffectComparisonTest {
  /** After '<' comes the standard input, where ';' ends a line. */
  private static final String COMMANDS =
      """
      put a 1
      put b 2
      lease grant 600
      put leased 3 --lease=LEASE
      put leased 4 --ignore-lease
      put a --ignore-value --lease=LEASE
      txn<value("b") = "2";;put c yes;del b;;put c no;;
      txn<value("c") = "other";;put d yes;;put d no;;
      del c
      compaction 5
      lease revoke LEASE
      put p/1 1
      del p/ --prefix
      role add r
      role grant-permission r read a
      role grant-permission r readwrite p/ --prefix
      role grant-permission r write x --from-key
      role revoke-permission r p/ --prefix
      user add ann:first
      user grant-role ann r
      user revoke-role ann r
      role delete r
      member add m2 --learner --peer-urls=https://127.0.0.1:1
      member update LEARNER --peer-urls=https://127.0.0.1:2
      member remove LEARNER
      user add root:secret
      user grant-role root root
      auth enable
      user passwd ann --interactive=false --user=root:secret<second;
      user delete ann --user=root:secret
      auth disable --user=root:secret
      """;

  private static final List<String> QUERIES =
      List.of(
          "get a --from-key -w fields",
          "get a --rev=2",
          "lease list",
          "lease timetolive LEASE",
          "role list",
          "role get r",
          "user list",
          "user get ann",
          "user get root",
          "member list");

  /** What differs between two servers, or over time. */
  private static final Pattern VARYING =
      Pattern.compile("\\b[0-9a-f]{13,20}\\b|:\\d{4,5}\\b|remaining\\(\\d+s\\)");

  @Test
  void commandsHaveTheEffectOfEtcdctl(@TempDir Path directory) throws IOException {
    assumeTrue(EtcdProcess.isInstalled(), "etcd and etcdctl are not installed");
    try (EtcdProcess theirs = start(directory.resolve("theirs"));
        EtcdProcess ours = start(directory.resolve("ours"))) {
      String before = state(ours);
      for (String line : COMMANDS.lines().toList()) {
        String[] commandAndInput = (line + "<").split("<", -1);
        String input = commandAndInput[1].replace(';', '\n');
        var expected = theirs.etcdctl(input, arguments(theirs, commandAndInput[0]));
        var result = ours.kv(input, arguments(ours, commandAndInput[0]));
        assertThat(expected.code()).as("etcdctl %s: %s", line, expected.err()).isZero();
        assertThat(result.code()).as("kv %s: %s", line, result.err()).isZero();
        String after = state(ours);
        assertThat(after).as(line).isEqualTo(state(theirs)).isNotEqualTo(before);
        before = after;
      }
    }
  }

  private static EtcdProcess start(Path directory) throws IOException {
    return EtcdProcess.start(Files.createDirectory(directory), "--strict-reconfig-check=false");
  }

  private static String state(EtcdProcess etcd) {
    boolean needsLogin = kv(etcd, "user list").code() != 0;
    String login = needsLogin ? " --user=root:secret" : "";
    StringBuilder state = new StringBuilder("needs a login: " + needsLogin + "\n");
    for (String query : QUERIES) {
      String output = VARYING.matcher(kv(etcd, query + login).out()).replaceAll("*");
      // Members are listed by their random IDs.
      boolean isUnordered = query.equals("member list");
      state.append(
          isUnordered ? output.lines().sorted().collect(Collectors.joining("\n")) : output);
    }
    if (needsLogin) {
      state.append(
          kv(etcd, "get a --user=ann:second").err().contains("invalid user ID or password"));
      state.append(kv(etcd, "user get ann" + login).code());
    }
    return state.toString();
  }

  private static EtcdProcess.Result kv(EtcdProcess etcd, String line) {
    return etcd.kv("", arguments(etcd, line));
  }

  /** Splits a command line, and fills in the IDs that this server has chosen. */
  private static List<String> arguments(EtcdProcess etcd, String line) {
    String filled = line;
    if (line.contains("LEASE")) {
      filled = filled.replace("LEASE", firstId(kv(etcd, "lease list").out(), "(?m)^(\\w{16})$"));
    }
    if (line.contains("LEARNER")) {
      filled =
          filled.replace("LEARNER", firstId(kv(etcd, "member list").out(), "(\\w+), unstarted"));
    }
    return new ArrayList<>(List.of(filled.split(" ", -1)));
  }

  private static String firstId(String output, String pattern) {
    return Pattern.compile(pattern)
        .matcher(output)
        .results()
        .map(id -> id.group(1))
        .findFirst()
        .orElse("1");
  }
}
