package kontiki.e2e.support;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import kontiki.e2e.fixture.DetachedCommand;
import kontiki.e2e.fixture.Documents;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.LocalCommands;
import tools.jackson.databind.JsonNode;

/** An OpenSearch from conda-forge, on port 9200 of the isolated node kn1. */
public record OpenSearch(Host host, String address) {
  /** OpenSearch refuses to run as root, so a user namespace gives it another ID. */
  private static final String RUN =
      """
      home=/var/lib/opensearch
      if [ ! -d $home ]; then
        cp -rs "$0/libexec/opensearch" $home
        rm -rf $home/{bin,config,logs}
        cp -r "$0"/libexec/opensearch/{bin,config} $home
        mkdir -p $home/{logs,plugins,tmp}
      fi
      export OPENSEARCH_JAVA_HOME=$0/lib/jvm OPENSEARCH_TMPDIR=$home/tmp
      export OPENSEARCH_JAVA_OPTS='-Xms512m -Xmx512m -XX:TieredStopAtLevel=1'
      exec nsenter --net=/run/netns/kn1 unshare --user --map-user=1000 --map-group=1000 \\
        $home/bin/opensearch -Ediscovery.type=single-node -Ehttp.host="$1" \\
        -Ecluster.routing.allocation.disk.threshold_enabled=false
      """;

  /** Starts it with the data of its last run, and waits until it serves requests. */
  public DetachedCommand start() {
    Path prefix =
        Path.of(LocalCommands.condaProgram("opensearch", "opensearch")).getParent().getParent();
    var process =
        new DetachedCommand(host, "opensearch", "bash", "-ec", RUN, prefix.toString(), address);
    process.await(300, () -> request("_cluster/health?wait_for_status=yellow&timeout=1s"));
    return process;
  }

  /** Returns the number of exported lines that match the query, which is in YAML. */
  public int count(String query) {
    String body = Documents.yaml(query).toString();
    return request("kontiki-logs-*/_count", "--json", body).required("count").asInt();
  }

  /** Returns the messages of all exported lines, in no particular order. */
  public List<String> messages() {
    request("kontiki-logs-*/_refresh");
    List<String> messages = new ArrayList<>();
    JsonNode page = request("kontiki-logs-*/_search?scroll=2m&size=10000&_source=message");
    while (!page.requiredAt("/hits/hits").isEmpty()) {
      messages.addAll(page.findValuesAsString("message"));
      var next = Documents.object("scroll: 2m").set("scroll_id", page.required("_scroll_id"));
      page = request("_search/scroll", "--json", next.toString());
    }
    return messages;
  }

  public JsonNode request(String path, String... options) {
    String curl = "nsenter --net=/run/netns/kn1 curl -sS --fail-with-body --noproxy * -m60";
    String line = "%s http://%s:9200/%s".formatted(curl, address, path);
    return Documents.json(host.run(LocalCommands.words(line, options)).output());
  }
}
