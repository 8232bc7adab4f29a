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
import kontiki.chaos.history.ClientOperation;
import kontiki.chaos.history.HistoryEvent;
import kontiki.chaos.history.HistoryFile;
import kontiki.chaos.history.KeyObservation;
import kontiki.chaos.history.OperationOutcome;
import kontiki.chaos.history.TransactionStep;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.w3c.dom.Document;
import org.w3c.dom.NodeList;
import picocli.CommandLine;

/** Tests the reports of synthetic runs by parsing them into a DOM. */
class RunDirectoryTest {
  private static final String HOSTILE_TEXT =
      "</text></svg><script src='x'>alert(\"&\")</script>\u202e\u0007";
  private static final long MILLI = 1_000_000;

  @TempDir Path directory;

  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  /** Records a write followed by a read that still finds nothing. */
  @BeforeEach
  void recordStaleRead() throws IOException {
    try (var history = HistoryFile.create(directory.resolve("history.jsonl"))) {
      history.append(new HistoryEvent.Started(0, 7, "m1", 1_000_000_000_000L));
      history.append(new HistoryEvent.Faulted(500 * MILLI, "kill m1"));
      call(
          history,
          1,
          600,
          new ClientOperation.Put(HOSTILE_TEXT, "<i>new</i>"),
          new OperationOutcome.Written(5));
      history.append(new HistoryEvent.Faulted(700 * MILLI, "start m1"));
      call(
          history,
          2,
          800,
          new ClientOperation.Get(HOSTILE_TEXT),
          new OperationOutcome.Read(5, KeyObservation.ABSENT));
      call(
          history,
          3,
          900,
          new ClientOperation.Get("other"),
          new OperationOutcome.Unknown("timeout"));
    }
    Files.writeString(
        directory.resolve("m1.log"),
        """
        2001-09-09T01:46:40.100Z INFO  raft <b>elected</b>
        2001-09-09T01:46:59.000Z INFO  raft long after
        """);
  }

  private static void call(
      HistoryFile history,
      int process,
      long millis,
      ClientOperation operation,
      OperationOutcome outcome) {
    history.append(new HistoryEvent.Invoked(millis * MILLI, process, operation));
    history.append(new HistoryEvent.Returned((millis + 3) * MILLI, process, outcome));
  }

  @Test
  void showsVerdictsFirstAndReproduceCommand() throws Exception {
    var page = report();
    assertThat(texts(page, "//h1")).containsExactly("Chaos run: invalid");
    assertThat(texts(page, "//ul/li/b")).first().isEqualTo("invalid");
    assertThat(texts(page, "//ul/li/span")).contains("linearizable", "revisions", "work");
    assertThat(texts(page, "//main/pre")).first().isEqualTo("kontiki chaos run --seed 7");
    assertThat(texts(page, "//dl/div/dd")).startsWith("3", "2", "0", "1", "1");
  }

  @Test
  void showsCallsAndLogsAroundAnomaly() throws Exception {
    var page = report();
    assertThat(texts(page, "//*[name()='g'][contains(@class,'named')]/text"))
        .containsSequence("put <i>new</i>", "written @5")
        .containsSequence("get", "read nothing @5");
    assertThat(texts(page, "//pre[@class='log']"))
        .containsExactly("2001-09-09T01:46:40.100Z INFO  raft <b>elected</b>");
  }

  @Test
  void shadesFaultFromStartToEnd() throws Exception {
    assertThat(texts(report(), "//*[name()='g'][@class='fault']/title"))
        .containsExactly("kill m1, 0.5\u00a0s to 0.7\u00a0s");
  }

  @Test
  void escapesMarkupInData() throws Exception {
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
    Files.delete(directory.resolve("history.jsonl"));
    try (var history = HistoryFile.create(directory.resolve("history.jsonl"))) {
      var aborted =
          List.<TransactionStep>of(
              new TransactionStep.Append("a/x", "1"), new TransactionStep.Append("a/y", "2"));
      call(
          history,
          1,
          10,
          new ClientOperation.Transaction(aborted),
          new OperationOutcome.Failed("refused"));
      var found = new OperationOutcome.Transacted(9, List.of(new KeyObservation.Present("1", 8)));
      call(
          history,
          2,
          20,
          new ClientOperation.Transaction(List.of(new TransactionStep.Read("a/x"))),
          found);
      call(
          history,
          3,
          25,
          new ClientOperation.Get("elsewhere"),
          new OperationOutcome.Unknown("timeout"));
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
        directory.resolve("history.jsonl"),
        """
        {"nanos":0,"type":"invoke","process":1,"do":"move","steps":[{"from":"a"}],"sure":true}
        {"nanos":9000000,"type":"ok","process":1,"balance":[1,2]}
        """);
    Files.writeString(
        directory.resolve("verdicts.jsonl"),
        """
        {"verdict":"invalid","checker":"bank","summary":"lost","evidence":["line 2: gone"]}
        """);
    var page = report();
    assertThat(texts(page, "//ul/li/span")).containsExactly("bank", "lost");
    assertThat(texts(page, "//tr[@class='named']/td"))
        .contains("move steps=[{\"from\":\"a\"}] sure=true", "acknowledged balance=[1,2]");
  }

  @Test
  void rejectsDirectoryWithoutHistory() {
    assertThat(execute("report", directory.resolve("m1").toString())).isNotZero();
    assertThat(err.toString()).contains("does not contain history.jsonl");
  }

  @Test
  void reportsWhyRunWasAborted() throws Exception {
    new RunDirectory(directory).writeFailure(new IOException("m2 started with a damaged log"));
    assertThat(texts(parse(directory.resolve("report.html")), "//ul/li[1]/*"))
        .containsExactly("invalid", "run", "it ended early: m2 started with a damaged log");
  }

  private Document report() throws Exception {
    Path page = directory.resolve("page.html");
    assertThat(execute("report", directory.toString(), "--output", page.toString()))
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
