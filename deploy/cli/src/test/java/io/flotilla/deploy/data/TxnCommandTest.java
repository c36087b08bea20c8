package io.flotilla.deploy.data;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.deploy.cli.CommandResult;
import io.flotilla.deploy.playground.SingleNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * {@code flotilla txn} on a real node with two groups. In the inputs, ' stands for a JSON quote.
 */
@Tag("process")
final class TxnCommandTest {
  @TempDir static Path temp;
  private static SingleNode node;

  @BeforeAll
  static void start() throws IOException {
    node = new SingleNode(temp.resolve("cluster"));
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  @Test
  void exitCodeNamesTheBranchAndReadsPrecedeWrites() {
    node.run("put", "a", "1").succeeded();
    String version = txn("{'read':['a']}").out().replaceAll("(?s).*\"version\":(\\d+).*", "$1");
    String move =
        "{'if':[{'key':'a','version':"
            + version
            + "},{'key':'a','value':'1'},{'key':'b','absent':true}],"
            + "'then':[{'put':'b','value':'2'},{'delete':'a'}],'else':[{'append':'b','value':'!'}],'read':['b','a']}";

    assertThat(txn(move).succeeded().out().replace('"', '\'').lines())
        .containsExactly(
            "{'key':'b','absent':true}", "{'key':'a','value':'1','version':" + version + "}");
    assertThat(txn(move).exit()).isEqualTo(1);
    txn("{'if':[{'key':'a','version':'0'},{'key':'b','absent':false},{'key':'b','value':'2!'}],'else':null}")
        .succeeded();
  }

  @Test
  void incrementsAddTogetherOrNotAtAll() {
    txn("{'then':[{'increment':'sum','by':-5},{'increment':'sum'},{'put':'word','value':'x'}]}")
        .succeeded();

    assertThat(txn("{'then':[{'increment':'sum'},{'increment':'word'}]}").exit()).isEqualTo(2);
    assertThat(txn("{'then':[{'increment':'sum','by':1.5}]}").exit()).isEqualTo(2);
    assertThat(node.run("get", "sum").out()).isEqualToIgnoringWhitespace("-4");
  }

  @Test
  void binaryKeysAndValuesAreBase64() {
    txn("{'then':[{'put_b64':'/w==','value_b64':'/g=='}]}").succeeded();
    assertThat(txn("{'read':[{'key_b64':'/w=='}]}").out())
        .startsWith("{\"key_b64\":\"/w==\",\"value_b64\":\"/g==\"");
  }

  @Test
  void aPutTakesATtlOrALease() {
    String lease = node.run("lease", "grant", "owner", "--ttl", "1h").succeeded().out().strip();
    String puts =
        "{'then':[{'put':'timed','value':'x','ttl':'1h'},{'put':'owner','value':'x','lease':'"
            + lease
            + "'}]}";

    txn(puts).succeeded();

    assertThat(node.run("get", "timed", "-o", "json").out()).containsPattern("\"ttl_ms\":\\d{7}");
    node.run("get", "owner").succeeded();
    node.run("lease", "revoke", lease).succeeded();
    assertThat(node.run("get", "owner").exit()).isEqualTo(1);
    CommandResult late = txn(puts);
    assertThat(late.err()).hasLineCount(1).contains("lease", "neither branch");
    assertThat(late.exit())
        .isEqualTo(node.run("put", "owner", "x", "--lease", lease).exit())
        .isOne();
    txn("{'then':[{'put':'timed','value':'x','ttl':'0s'}]}").refused("TTL");
  }

  @Test
  void readsFilesAsEditorsSaveThem() throws IOException {
    Path file = temp.resolve("my txn.json");
    for (String end : List.of("\n", "\r\n", "\r")) {
      String text =
          "\ufeff{|\t'then': [|{'append': 'saved', 'value': 'ö😀'}|]|}||"
              .replace("|", end)
              .replace('\'', '"');
      node.run("txn", Files.writeString(file, text).toString()).succeeded();
      node.run("txn", Files.writeString(file, text, StandardCharsets.UTF_16LE).toString())
          .refused("not UTF-8");
    }
    assertThat(node.run("get", "saved").out().strip()).isEqualTo("ö😀".repeat(3));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          'iff':[]}                                   | unknown field 'iff'
          'if':[{'key':'a','less':3}]}                | unknown field 'less'
          'if':[{'key':'a'}]}                         | one of version, value, absent
          'if':[{'key':'a','version':1,'value':'x'}]} | one of version, value, absent
          'if':[{'key':'a','version':-1}]}            | whole number
          'if':[{'key':'a','version':1.5}]}           | whole number
          'if':[{'key':'a','version':null}]}          | whole number
          'if':[{'key':'a','absent':'true'}]}         | without quotes
          'if':{'key':'a','absent':true}}             | not a list
          'else':[{'put':'a','value':5}]}             | in quotes
          'else':[{'put':'a'}]}                       | with a value
          'else':[{'put':'a','delete':'b'}]}          | found {delete, put}
          'else':[{'put':'a','value':'','ttl':90}]}   | not a duration
          'else':[{'put':'a','value':'','lease':''}]} | not a lease
          'else':[{'delete':'a','ttl':'1s'}]}         | found {delete, ttl}
          'then':[]}                                  | Duplicate field
          'read':[7]}                                 | key in quotes
          'read':['a',]}                              | comma before
          'read':['a']                                | ends before
          'read':['a']} {}                            | one transaction
          // done                                     | a comment
          """)
  void refusesMistakesWithTheirLineAndStoresNothing(String rest, String cause) {
    txn("{'then':[{'put':'refused','value':'x'}],\n" + rest)
        .refused("standard input: line 2", cause);
    assertThat(node.run("get", "refused").exit()).isEqualTo(1);
  }

  @Test
  void refusesWhatIsNoTransactionOrTooLarge() {
    txn("").refused("empty");
    txn("[]").refused("not a JSON object");
    txn("{'read':['']}").refused("key");
    txn(IntStream.range(0, 16_385)
            .mapToObj(key -> "'" + key + "'")
            .collect(Collectors.joining(",", "{'read':[", "]}")))
        .refused("16384");
    node.run("txn", temp + "/missing.json").refused("no such file");
  }

  private static CommandResult txn(String json) {
    return node.run(json.replace('\'', '"').getBytes(UTF_8), "txn", "-");
  }
}
