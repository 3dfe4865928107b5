# Each line of the input has a URL, a key and a value. Pushes the value to that list, and prints whether that was acknowledged.

require "redis"

$stdout.sync = true
clients = Hash.new { |known, url| known[url] = Redis.new(url: url, timeout: 1) }
$stdin.each_line do |line|
  url, key, value = line.split
  clients[url].rpush(key, value)
  puts "OK"
rescue Redis::BaseError => error
  puts error.class
end
