# Sidekiq. Adds a job with the name on the command line. The job is that of job.py.

require "sidekiq"

class Record
  include Sidekiq::Worker

  def perform(name)
    path = File.join(ENV["RUNS"], name)
    File.write(path, "")
    sleep 0.05 while File.exist?(path)
  end
end

Record.perform_async(ARGV[0]) if __FILE__ == $PROGRAM_NAME
