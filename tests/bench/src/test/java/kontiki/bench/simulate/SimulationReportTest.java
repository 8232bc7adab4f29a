package kontiki.bench.simulate;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.StringReader;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import javax.xml.parsers.DocumentBuilderFactory;
import kontiki.bench.simulate.SimulationReport.Side;
import org.junit.jupiter.api.Test;
import org.w3c.dom.Document;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;
import org.xml.sax.InputSource;

class SimulationReportTest {
  private static final List<String> PROCESSES = List.of("etcd (PID 7)");

  private static Side side(String name, List<String> processes, double... cpuSeconds) {
    return new Side(
        name,
        processes,
        Arrays.stream(cpuSeconds)
            .mapToObj(cpu -> new SimulationResult(cpu, 5e8, 30, 12, 1))
            .toList());
  }

  private static SimulationReport report(Side... sides) {
    return new SimulationReport("1000 pods", 1000, List.of(sides));
  }

  private static List<String> lines(SimulationReport report) {
    return report.text().lines().map(line -> line.replaceAll(" {2,}", " | ")).toList();
  }

  private static List<Element> plotted(SimulationReport report, String tag) throws Exception {
    Document svg =
        DocumentBuilderFactory.newInstance()
            .newDocumentBuilder()
            .parse(new InputSource(new StringReader(SimulationPlot.svg(report))));
    NodeList nodes = svg.getElementsByTagName(tag);
    return IntStream.range(0, nodes.getLength()).mapToObj(i -> (Element) nodes.item(i)).toList();
  }

  @Test
  void separatesColdRoundAndPairsWarmRounds() {
    assertThat(
            lines(
                report(
                    side("a", PROCESSES, 90, 10, 30, 20), side("b", PROCESSES, 100, 100, 60, 50))))
        .containsSubsequence(
            "round 1 (cold) | a | b | a / b",
            "CPU s | 90.0 | 100.0 | 0.90",
            "failed calls | 1 | 1",
            "rounds 2 to 4 (warm) | a | b | a / b",
            "CPU ms/pod | 20.00 (10.00..30.00) | 60.00 (50.00..100.00) | 0.40 (0.10..0.50)",
            "RSS afterwards MB | 500 (500..500) | 500 (500..500) | 1.00 (1.00..1.00)",
            "failed calls | 3 | 3",
            "Processes of a: etcd (PID 7)");
  }

  @Test
  void comparesUsageOnlyIfBothSidesListTheirProcesses() throws Exception {
    SimulationReport report = report(side("a", PROCESSES, 10), side("b", List.of(), 20));
    assertThat(lines(report))
        .contains(
            "CPU s | 10.0 | 20.0 | -",
            "RSS afterwards MB | 500 | 500 | -",
            "wall time s | 30.0 | 30.0 | 1.00",
            "CPU and RSS of b cover only the API server's process, from its /metrics.");
    assertThat(plotted(report, "text"))
        .extracting(Element::getTextContent)
        .contains("wall time s")
        .doesNotContain("CPU s", "CPU ms/pod", "RSS afterwards MB");
  }

  @Test
  void unknownValuesAreDashes() {
    var report = new SimulationReport("0 pods", 0, List.of(side("a", List.of(), Double.NaN, 5)));
    assertThat(lines(report))
        .containsSubsequence("CPU s | -", "round 2 (warm) | a", "CPU s | 5.0", "CPU ms/pod | -");
    assertThat(SimulationPlot.svg(report)).doesNotContain("NaN", "Infinity");
  }

  @Test
  void plotDrawsBarsAndRangesOnOneScale() throws Exception {
    SimulationReport report =
        report(side("a", PROCESSES, 95, 10, 30), side("b", PROCESSES, 190, 50, 50));
    assertThat(plotted(report, "rect").subList(1, 5))
        .extracting(bar -> bar.getAttribute("width"))
        .containsExactly("95", "20", "190", "50");
    int left = Integer.parseInt(plotted(report, "rect").get(2).getAttribute("x"));
    assertThat(plotted(report, "path").getFirst().getAttribute("d"))
        .startsWith("M" + (left + 10) + " ")
        .contains("H" + (left + 30) + "m");
  }

  @Test
  void plotKeepsNamesAsText() throws Exception {
    String name = "</text><a>&amp;\"%s]]>";
    assertThat(plotted(report(side(name, List.of(), 1)), "text"))
        .extracting(Element::getTextContent)
        .contains(name);
  }
}
