package kontiki.e2e.datastore;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.TreeMap;
import kontiki.e2e.fixture.DetachedCommand;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.Poll;
import kontiki.e2e.fixture.Result;
import kontiki.e2e.support.Manual;

/**
 * The three members of docs/etcd/README.md, started with that page's commands. One host has all of
 * their addresses, and they connect from 127.0.0.1, which is in all of their certificates. Not
 * thread-safe.
 */
public final class ManualDatastore {
  private static final String README = "etcd/README.md";

  private final Host host;
  private final Map<Integer, DetachedCommand> members = new TreeMap<>();

  public ManualDatastore(Host host) {
    this.host = host;
    host.shell(
            """
            ip route add local 10.0.0.0/24 dev lo src 127.0.0.1
            mkdir -p /var/lib/work/bin
            printf '#!/bin/sh\\nexec %s "$@"\\n' >/var/lib/work/bin/kontiki
            chmod +x /var/lib/work/bin/kontiki
            """
                .formatted(host.launcher()))
        .succeeds();
    run(Manual.codeBlock(README, "sh", "pki init")).succeeds();
  }

  /** Runs a script with the variables that the manual assumes. */
  public Result run(String script) {
    return host.shell(withVariables(script));
  }

  /** Starts a script whose last command keeps running. */
  public DetachedCommand startScript(String name, String script) {
    return new DetachedCommand(host, name, "bash", "-euc", withVariables(script));
  }

  private static String withVariables(String script) {
    String variables =
        Manual.codeBlock(README, "sh", "export ETCDCTL_ENDPOINTS")
            .replace("kontiki kv endpoint health", "export ETCDCTL_COMMAND_TIMEOUT=60s");
    return "cd /var/lib/work; PATH=$PWD/bin:$PATH\n" + variables + "\n" + script;
  }

  public void startAll(String flags) {
    for (int member = 1; member <= 3; member++) {
      start(member, flags);
    }
    awaitHealthy();
  }

  /** Starts a member. The flags override those in the manual. */
  public DetachedCommand start(int member, String flags) {
    String script =
        Manual.codeBlock(README, "sh", "NAME=m1")
            .replace("NAME=m1 IP=10.0.0.1", "NAME=m%d IP=10.0.0.%d".formatted(member, member))
            .replace("kontiki etcd", "exec kontiki etcd")
            .strip();
    members.put(member, startScript("m" + member, script + " " + flags));
    return members.get(member);
  }

  public void kill(int member) {
    members.remove(member).kill();
  }

  public void stopAll() {
    members.values().forEach(DetachedCommand::stop);
    members.clear();
  }

  public void awaitHealthy() {
    members
        .values()
        .forEach(member ->
            member.await(120, () -> assertThat(member.output()).contains("ready to serve")));
    Poll.within(30, () -> run("kontiki kv endpoint health --cluster").succeeds());
  }

  public String id(int member) {
    return run("kontiki kv member list").extract("^(\\w+), \\w+, m" + member + ",");
  }

  /** Returns the value that one member has, without asking the others. */
  public String localValue(int member, String key) {
    return run("ETCDCTL_ENDPOINTS=10.0.0.%d:2379 kontiki kv get %s --consistency s --print-value-only"
            .formatted(member, key))
        .output();
  }
}
