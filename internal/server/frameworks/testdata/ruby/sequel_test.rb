# frozen_string_literal: true

# Migrates up and down with Sequel, and reads the schema back.
require 'sequel'
require 'minitest/autorun'

Sequel.extension :migration
DB = Sequel.postgres
DB.extension :schema_dumper, :pg_array, :pg_enum
MIGRATION = Sequel.migration do
  change do
    create_enum :mood, %w[sad glad]
    create_table(:artists) do
      primary_key :id
      String :name, null: false, index: { unique: true }
      mood :mood
    end
    create_table(:albums) do
      primary_key :id
      foreign_key :artist_id, :artists, deferrable: true
    end
  end
end

class SequelTest < Minitest::Test
  def setup = MIGRATION.apply(DB, :up)

  def teardown
    MIGRATION.apply(DB, :down)
    assert_empty DB.tables
  end

  def test_schema
    assert_equal [:name], DB.indexes(:artists).fetch(:artists_name_index)[:columns]
    assert_equal([[:artists, [:id]]], DB.foreign_key_list(:albums).map { |key| key.values_at(:table, :key) })
    assert_equal %w[sad glad], DB.schema(:artists).to_h[:mood][:enum_values]
    assert_includes DB.dump_schema_migration, 'primary_key :id'
  end

  # The plugin tells the two sides of a foreign key apart by the message.
  def test_violations_become_validation_errors
    artists, albums = %i[artists albums].map do |table|
      Class.new(Sequel::Model(DB[table])) { plugin :pg_auto_constraint_validations }
    end
    [artists, albums].each { |model| model.use_transactions = false }
    assert_equal [:artist_id], assert_raises(Sequel::ValidationFailed) { albums.create(artist_id: 7) }.errors.keys
    artist = artists.create(name: 'a')
    albums.create(artist_id: artist.id)
    artist.this # keeps the old key for the UPDATE
    artist.id = 7
    assert_equal [:id], assert_raises(Sequel::ValidationFailed) { artist.save_changes }.errors.keys
  end

  def test_transactions
    DB.transaction do
      assert_equal 1, DB[:albums].insert(artist_id: 1)
      DB[:artists].insert(name: 'a')
      DB.transaction(savepoint: true, rollback: :always) { DB[:artists].update(name: 'b') }
      assert_equal 'a', DB[:artists].for_update.get(:name)
    end
  end
end
