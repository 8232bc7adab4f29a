package kontiki.e2e.support;

import static kontiki.e2e.fixture.LocalCommands.concat;
import static kontiki.e2e.fixture.LocalCommands.words;

import java.util.List;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.Result;

/** The containerd of a node that {@code up} has started. */
public record Containerd(Host host, String node) {
  /** Returns the path of a file in the node's directory. */
  public String file(String name) {
    return Host.DATA_DIR + "/nodes/" + node + "/" + name;
  }

  public Result ctr(String line, String... more) {
    return host.run(ctrCommand(line, more));
  }

  public List<String> ctrCommand(String line, String... more) {
    return concat(List.of("ctr", "-a", file("containerd.sock"), "-n", "k8s.io"), words(line, more));
  }
}
