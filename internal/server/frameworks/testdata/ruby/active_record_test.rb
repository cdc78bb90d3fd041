# frozen_string_literal: true

# Creates a database with ActiveRecord, migrates up and down, dumps the schema, and tests with fixtures.
require 'active_record'
require 'active_record/fixtures'
require 'minitest/autorun'

CONFIG = { adapter: 'postgresql', database: 'shop_test' }.freeze
ActiveRecord::Tasks::DatabaseTasks.create(CONFIG)
ActiveRecord::Base.establish_connection(CONFIG)
ActiveRecord::Migration.verbose = false

def schema_dump = ActiveRecord::SchemaDumper.dump(ActiveRecord::Base.connection, StringIO.new).string

migrations = ActiveRecord::MigrationContext.new(File.join(__dir__, 'migrate'), ActiveRecord::SchemaMigration)
migrations.up
DUMP = schema_dump
migrations.down
raise 'a table is left' if ActiveRecord::Base.connection.table_exists?(:orders)

# The schema of the tests is loaded from the dump, as in Rails.
File.write('schema.rb', DUMP)
load './schema.rb'

class Customer < ActiveRecord::Base; end

class Order < ActiveRecord::Base
  belongs_to :customer
end

class OrderTest < ActiveSupport::TestCase
  include ActiveRecord::TestFixtures
  self.fixture_path = File.join(__dir__, 'fixtures')
  fixtures :orders, :customers

  test 'the dump is complete and stable' do
    assert_equal DUMP, schema_dump
    ['lower(', 'order: :desc', 'where: "', 'add_foreign_key "orders"', 't.inet', 'comment: "login"'].each do |part|
      assert_includes DUMP, part
    end
  end

  test 'savepoints and locks' do
    order = orders(:first)
    order.with_lock do
      assert_raises(ActiveRecord::RecordNotUnique) do
        Order.transaction(requires_new: true) { Customer.create!(email: order.customer.email.upcase) }
      end
      order.update!(lead_time: 36.hours)
    end
    assert_equal 36.hours, order.reload.lead_time
    assert_raises(ActiveRecord::InvalidForeignKey) { order.customer.delete }
  end
end

class Note < ActiveRecord::Base; end

class StatementCacheTest < ActiveSupport::TestCase
  test 'a cached statement is prepared again after its columns change' do
    Note.connection.create_table(:notes)
    id = Note.create!.id
    Note.find(id)
    Note.connection.execute('ALTER TABLE notes ADD n int DEFAULT 7')
    assert_equal 7, Note.find(id)[:n]
    Note.connection.execute('ALTER TABLE notes RENAME n TO k')
    assert_equal 7, Note.find(id)[:k]
  ensure
    Note.connection.drop_table(:notes)
  end
end
