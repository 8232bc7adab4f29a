package kontiki.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.xpath.XPathConstants;
import javax.xml.xpath.XPathFactory;
import kontiki.chaos.history.Event;
import kontiki.chaos.history.HistoryFile;
import kontiki.chaos.history.Observation;
import kontiki.chaos.history.Operation;
import kontiki.chaos.history.Outcome;
import kontiki.chaos.history.Step;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.w3c.dom.Document;
import org.w3c.dom.NodeList;
import picocli.CommandLine;

/** Tests the reports of synthetic runs by parsing them into a DOM. */
class RunFolderTest {
  private static final String EVIL =
      "</text></svg><script src='x'>alert(\"&\")</script>\u202e\u0007";
  private static final long MILLI = 1_000_000;

  @TempDir Path folder;

  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  /** Records a write followed by a read that still finds nothing. */
  @BeforeEach
  void plantAStaleRead() throws IOException {
    try (var history = HistoryFile.create(folder.resolve("history.jsonl"))) {
      history.append(new Event.Started(0, 7, "m1", 1_000_000_000_000L));
      history.append(new Event.Faulted(500 * MILLI, "kill m1"));
      call(history, 1, 600, new Operation.Put(EVIL, "<i>new</i>"), new Outcome.Written(5));
      history.append(new Event.Faulted(700 * MILLI, "start m1"));
      call(history, 2, 800, new Operation.Get(EVIL), new Outcome.Read(5, Observation.ABSENT));
      call(history, 3, 900, new Operation.Get("other"), new Outcome.Unknown("timeout"));
    }
    Files.writeString(
        folder.resolve("m1.log"),
        """
        2001-09-09T01:46:40.100Z INFO  raft <b>elected</b>
        2001-09-09T01:46:59.000Z INFO  raft long after
        """);
  }

  private static void call(
      HistoryFile history, int process, long millis, Operation operation, Outcome outcome) {
    history.append(new Event.Invoked(millis * MILLI, process, operation));
    history.append(new Event.Returned((millis + 3) * MILLI, process, outcome));
  }

  @Test
  void saysTheVerdictsFirstAndWhatRepeatsTheRun() throws Exception {
    var page = report();
    assertThat(texts(page, "//h1")).containsExactly("Chaos run: invalid");
    assertThat(texts(page, "//ul/li/b")).first().isEqualTo("invalid");
    assertThat(texts(page, "//ul/li/span")).contains("linearizable", "revisions", "work");
    assertThat(texts(page, "//main/pre")).first().isEqualTo("kontiki chaos run --seed 7");
    assertThat(texts(page, "//dl/div/dd")).startsWith("3", "2", "0", "1", "1");
  }

  @Test
  void showsTheCallsAroundAnAnomalyAndTheLogsOfThatMoment() throws Exception {
    var page = report();
    assertThat(texts(page, "//*[name()='g'][contains(@class,'named')]/text"))
        .containsSequence("put <i>new</i>", "written @5")
        .containsSequence("get", "read nothing @5");
    assertThat(texts(page, "//pre[@class='log']"))
        .containsExactly("2001-09-09T01:46:40.100Z INFO  raft <b>elected</b>");
  }

  @Test
  void shadesAFaultFromItsBeginToItsEnd() throws Exception {
    assertThat(texts(report(), "//*[name()='g'][@class='fault']/title"))
        .containsExactly("kill m1, 0.5\u00a0s to 0.7\u00a0s");
  }

  @Test
  void keepsDataFromBecomingElements() throws Exception {
    var page = report();
    assertThat(texts(page, "//script")).hasSize(1);
    assertThat(texts(page, "//i | //main//b[text()='elected']")).isEmpty();
    assertThat(texts(page, "//@src | //@href | //link | //img")).isEmpty();
    assertThat(texts(page, "//h3"))
        .singleElement()
        .asString()
        .contains("<script src='x'>alert(\"&\")</script>\\u202e\\u0007");
  }

  @Test
  void showsTransactionsOnSeveralKeys() throws Exception {
    Files.delete(folder.resolve("history.jsonl"));
    try (var history = HistoryFile.create(folder.resolve("history.jsonl"))) {
      var aborted = List.<Step>of(new Step.Append("a/x", "1"), new Step.Append("a/y", "2"));
      call(history, 1, 10, new Operation.Transaction(aborted), new Outcome.Failed("refused"));
      var found = new Outcome.Transacted(9, List.of(new Observation.Present("1", 8)));
      call(history, 2, 20, new Operation.Transaction(List.of(new Step.Read("a/x"))), found);
      call(history, 3, 25, new Operation.Get("elsewhere"), new Outcome.Unknown("timeout"));
    }
    assertThat(texts(report(), "//*[name()='g'][contains(@class,'call')]/text"))
        .containsExactly(
            "transaction append x 1 append y 2",
            "failed refused",
            "transaction read x",
            "transacted 1 @9");
  }

  /** Uses a workload that the report does not know. */
  @Test
  void showsOperationsOfAnyWorkload() throws Exception {
    Files.writeString(
        folder.resolve("history.jsonl"),
        """
        {"nanos":0,"type":"invoke","process":1,"do":"move","steps":[{"from":"a"}],"sure":true}
        {"nanos":9000000,"type":"ok","process":1,"balance":[1,2]}
        """);
    Files.writeString(
        folder.resolve("verdicts.jsonl"),
        """
        {"verdict":"invalid","checker":"bank","summary":"lost","evidence":["line 2: gone"]}
        """);
    var page = report();
    assertThat(texts(page, "//ul/li/span")).containsExactly("bank", "lost");
    assertThat(texts(page, "//tr[@class='named']/td"))
        .contains("move steps=[{\"from\":\"a\"}] sure=true", "acknowledged balance=[1,2]");
  }

  @Test
  void refusesAFolderWithoutARun() {
    assertThat(execute("report", folder.resolve("m1").toString())).isNotZero();
    assertThat(err.toString()).contains("does not contain history.jsonl");
  }

  @Test
  void keepsWhyARunEndedEarly() throws Exception {
    new RunFolder(folder).failed(new IOException("m2 started with a damaged log"));
    assertThat(texts(parse(folder.resolve("report.html")), "//ul/li[1]/*"))
        .containsExactly("invalid", "run", "it ended early: m2 started with a damaged log");
  }

  private Document report() throws Exception {
    Path page = folder.resolve("page.html");
    assertThat(execute("report", folder.toString(), "--output", page.toString()))
        .as("%s", err)
        .isZero();
    return parse(page);
  }

  private int execute(String... arguments) {
    return new CommandLine(new ChaosCommand())
        .setOut(new PrintWriter(out))
        .setErr(new PrintWriter(err))
        .execute(arguments);
  }

  private static Document parse(Path page) throws Exception {
    return DocumentBuilderFactory.newInstance().newDocumentBuilder().parse(page.toFile());
  }

  private static List<String> texts(Document page, String path) throws Exception {
    var nodes =
        (NodeList)
            XPathFactory.newInstance().newXPath().evaluate(path, page, XPathConstants.NODESET);
    var texts = new ArrayList<String>();
    for (int i = 0; i < nodes.getLength(); i++) {
      texts.add(nodes.item(i).getTextContent().strip());
    }
    return texts;
  }
}
