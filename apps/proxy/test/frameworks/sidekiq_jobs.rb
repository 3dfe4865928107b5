# Sidekiq: weighted queues, a bulk, a scheduled job, a retry, a dead job, and the heartbeat.

require "json"
require "sidekiq"
require "sidekiq/api"

class Record
  include Sidekiq::Worker

  def perform(line)
    is_first = !File.readlines(ENV["RUNS"], chomp: true).include?(line)
    File.write(ENV["RUNS"], "#{line}\n", mode: "a")
    raise line if line == "broken" || (line == "retried" && is_first)
  end
end

def wait_until
  sleep 0.05 until yield
end

if __FILE__ == $PROGRAM_NAME
  File.write(ENV["RUNS"], "")
  log = "#{ENV["RUNS"]}.log"
  queues = %w[critical default low]
  Record.perform_in(0.5, "scheduled")
  worker = spawn(*%W[sidekiq -r ./#{__FILE__} -q critical,3 -q default,2 -q low], %i[out err] => log)
  begin
    wait_until { Sidekiq::ProcessSet.new.size == 1 }
    60.times { |i| Record.set(queue: queues[i % 3]).perform_async("plain #{i}") }
    Record.perform_bulk(Array.new(10) { |i| ["bulk #{i}"] })
    Record.perform_async("retried")
    Record.set(retry: 0).perform_async("broken")
    wait_until { Sidekiq::RetrySet.new.size == 1 && Sidekiq::DeadSet.new.size == 1 }
    # As the button of the web interface does: the first retry would take 15 seconds or more.
    Sidekiq::RetrySet.new.retry_all
    wait_until { File.readlines(ENV["RUNS"]).size >= 74 }
    stats = Sidekiq::Stats.new
    result = {processes: stats.processes_size, enqueued: stats.enqueued, retries: stats.retry_size, dead: stats.dead_size}
    Sidekiq::Queue.new("low").clear
  ensure
    Process.kill("TERM", worker)
    Process.wait(worker)
  end
  puts JSON.generate(result.merge(errors: File.readlines(log).grep(/ERROR|Redis::\w*Error/)))
end
