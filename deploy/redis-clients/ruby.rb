# redis-rb and Rails' cache. They have no lock or limiter, so this program ends before the faults.
require "logger"
require "redis"
require "active_support"
require "active_support/core_ext"

#: (Object, Object) -> void
def expect(wanted, found)
  raise "expected #{wanted.inspect}, but found #{found.inspect}" unless wanted == found
end

url = "redis://127.0.0.1:#{ARGV[0]}"

client = Redis.new(url: url, timeout: 30)
expect "OK", client.set("ruby/a", "kept")
expect [1, 2], client.pipelined { |pipeline| 2.times { pipeline.incr("ruby/b") } }
expect [3], client.multi { |transaction| transaction.incr("ruby/b") }
puts "works: redis-rb"

# Without this handler, Rails turns an error into a miss.
cache = ActiveSupport::Cache.lookup_store(
  :redis_cache_store,
  url: "#{url}/1", read_timeout: 30, write_timeout: 30, error_handler: ->(exception:, **) { raise exception }
)
cache.write("a", 1, expires_in: 600)
expect 1, cache.fetch("a") { 2 }
expect 1, cache.increment("visits", 1, expires_in: 600)
large = Random.bytes(3_000_000)
cache.write("large", large)
expect true, cache.read("large") == large
pages = (1..200).to_h { |number| ["page/#{number}", number] }
cache.write_multi(pages)
expect pages, cache.read_multi(*pages.keys)
cache.delete_matched("page/*")
expect({ "a" => 1 }, cache.read_multi("a", *pages.keys))
cache.clear
expect nil, cache.read("a")
expect "kept", client.get("ruby/a")
puts "works: Rails' cache"
