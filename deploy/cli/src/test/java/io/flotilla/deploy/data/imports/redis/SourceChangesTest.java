package io.flotilla.deploy.data.imports.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.deploy.cli.CommandResult;
import io.flotilla.deploy.command.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Something happens at the source after the copy, where the comparison cannot see it. */
@Tag("process")
final class SourceChangesTest extends ImportFixture {
  @ParameterizedTest
  @CsvSource({
    "DEL job, clients wrote",
    "DEL job; SAVE, (del)",
    "BLPOP queue 1; SAVE, (blpop)",
    "FLUSHALL; SAVE, (flushall)",
    "'EVAL redis.call(\"unlink\",\"job\") 0; SAVE', (unlink)",
    "MULTI; DEL job; EXEC; SAVE, (del)",
    "DEL job; CONFIG RESETSTAT, clients wrote",
    "DEL job; SAVE; CONFIG RESETSTAT; SAVE, were reset"
  })
  void aWriteIsNoticed(String commands, String verdict) throws IOException {
    CommandResult result = runWithAfterTheCopy(commands);

    assertThat(result.err()).contains(verdict, "first delete the copied keys");
    assertThat(result.exit()).isEqualTo(1);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SAVE",
        "CONFIG RESETSTAT",
        "DEL none; BRPOP none 0.01",
        "GET job; PFCOUNT none; PUBLISH news x; EVAL redis.call('get','job') 0; SAVE"
      })
  void whatChangesNoKeyIsNoWrite(String commands) throws IOException {
    assertThat(runWithAfterTheCopy(commands).succeeded().err()).contains("no client wrote");
  }

  @Test
  void anExpiryIsNoWrite() throws IOException {
    source.call("SET brief 1 PX 1500");

    CommandResult result =
        runWithAfterTheCopy(
            source,
            () -> {
              while (!source.call("EXISTS brief").equals(0L)) {
                Await.pause(50);
              }
              source.call("SAVE");
            });

    assertThat(result.succeeded().err()).contains("no client wrote");
  }

  @Test
  void aRestartIsNoticed() throws IOException {
    source.call("SET job 1");
    Runnable restart =
        () -> {
          source.close();
          try {
            own(new RealRedis(temp, source.port, "redis-server --bind 127.0.0.1 --port 6390"));
          } catch (IOException failure) {
            throw new UncheckedIOException(failure);
          }
        };

    CommandResult result = runWithAfterTheCopy(source, restart);

    assertThat(result.err()).contains("was restarted");
    assertThat(result.exit()).isEqualTo(1);
  }

  @Test
  void aFailoverIsNoticed() throws IOException {
    source.call("SET job 1");
    RealRedis replica = replica();

    CommandResult result = runWithAfterTheCopy(replica, () -> replica.call("REPLICAOF NO ONE"));

    assertThat(result.err()).contains("failover");
    assertThat(result.exit()).isEqualTo(1);
  }

  @Test
  void aFirstReplicaIsNoFailover() throws IOException {
    source.call("SET job 1");

    runWithAfterTheCopy(source, this::replica).succeeded();
  }

  @Test
  void aDeleteAtAReplicaIsNoExpiry() throws IOException {
    source.call("SET job 1 EX 5000");
    RealRedis replica = replica();

    CommandResult result =
        runWithAfterTheCopy(
            replica,
            () -> {
              source.call("DEL job");
              source.call("WAIT 1 0");
            });

    assertThat(result.err()).contains("clients wrote", "(del)");
    assertThat(result.exit()).isEqualTo(1);
  }

  @Test
  void anExpiryAtAReplicaIsNoWrite() throws IOException {
    source.call("SET job 1 EX 5000");
    RealRedis replica = replica();
    source.call("SET brief 1 PX 3000");
    source.call("WAIT 1 0");

    CommandResult result =
        runWithAfterTheCopy(
            replica,
            () -> {
              while (!replica.call("DBSIZE").equals(1L)) {
                Await.pause(50);
              }
            });

    assertThat(result.succeeded().err()).contains("no client wrote");
  }

  private RealRedis replica() {
    source.call("CONFIG SET repl-diskless-sync-delay 0");
    try {
      RealRedis replica =
          own(new RealRedis(temp.resolve("replica"), "--replicaof 127.0.0.1 " + source.port));
      while (!replica.call("INFO replication").toString().contains("link_status:up")) {
        Await.pause(50);
      }
      return replica;
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  private CommandResult runWithAfterTheCopy(String commands) throws IOException {
    source.call("SET job 1 EX 5000");
    source.call("RPUSH queue a");
    source.call("SAVE");
    // Redis has the time of its last save in seconds, and RESETSTAT clears the number of saves.
    Await.pause(commands.contains("SAVE; CONFIG") ? 1_000 : 0);
    return runWithAfterTheCopy(source, () -> Stream.of(commands.split("; ")).forEach(source::call));
  }

  /** Each pass asks for the types once, and the third compares. */
  private CommandResult runWithAfterTheCopy(RealRedis from, Runnable action) throws IOException {
    return node.run("import", "--from", own(new RequestHook(from.port, "\nTYPE", 3, action)).url());
  }
}
