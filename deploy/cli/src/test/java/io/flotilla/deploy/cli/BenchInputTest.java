package io.flotilla.deploy.cli;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A workload that makes no sense gets one line, before {@code flotilla bench} connects. */
final class BenchInputTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          --keys=10                              | either --workload or --mix
          --workload=b --mix=get=100             | either --workload or --mix
          --mix=get=80,put=30                    | add up to 110, not 100
          --mix=get=0.8,put=0.2                  | add up to 1, not 100
          --mix=get=0                            | add up to 0, not 100
          --mix=get=120,put=-20                  | the share of put
          --mix=get=NaN                          | the share of get
          --mix=get=50,read=50                   | has get twice
          --mix=get                              | such as get=80,put=20
          --mix=                                 | such as get=80,put=20
          --mix=get=50,frob=50                   | unknown operation 'frob': choose from get, put
          --mix=get=50,transfer=50 --history=h   | cannot record transactions
          --workload=b --distribution=normal     | unknown distribution 'normal'
          --workload=b --value-bytes=4KiB-100    | reversed range: 4096 is more than 100
          --workload=b --value-bytes=100-2MiB    | must be 0 to 1048576 (1 MiB), not 2097152
          --workload=b --value-bytes=1-1TiB      | is too large
          --workload=b --value-bytes=100-        | a range such as 100-4KiB
          --workload=b --value-bytes=-5          | a range such as 100-4KiB
          --workload=b --value-bytes=1-4K        | --value-bytes: '4K' is not a size
          """)
  void itIsRefused(String options, String cause) {
    String load = "bench --concurrency=1 --seconds=1 --endpoints=no-port ";
    CommandResult.run((load + options).split(" ")).refused(cause);
  }
}
